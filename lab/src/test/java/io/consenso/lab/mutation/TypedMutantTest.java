// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Tests bugs in the handling of exceptions from codecs and disks. {@link TypedProbe} finds them. */
final class TypedMutantTest extends MutantTest {
    private static final String SCHEMA = "io/consenso/Schema.java";
    private static final String DISK_ERRORS = "io/consenso/runtime/DiskErrors.java";

    static final List<Mutant> MUTANTS = List.of(
            new Mutant(
                    "rejection-quotes-the-decoder",
                    "A command that cannot be decoded is rejected alike everywhere.",
                    SCHEMA,
                    "\" cannot be decoded\"",
                    "\" cannot be decoded: \" + e.getCause()"),
            new Mutant(
                    "overflow-of-a-decoder-halts",
                    "A command that is nested too deeply is rejected.",
                    SCHEMA,
                    "Exception | StackOverflowError e",
                    "Exception e"),
            new Mutant(
                    "null-command-applied",
                    "A command that is decoded to null is rejected.",
                    SCHEMA,
                    "Objects.requireNonNull(codec.decode(bytes))",
                    "codec.decode(bytes)"),
            new Mutant(
                    "codec-error-taken-for-the-disk",
                    "An IOException of a codec halts no replica.",
                    DISK_ERRORS,
                    "|| cause instanceof CodecException",
                    ""),
            new Mutant(
                    "disk-error-is-a-reply",
                    "An IOException of a command halts the replica.",
                    DISK_ERRORS,
                    "throw new IOError(thrown);",
                    "return;"));

    TypedMutantTest() {
        super(TestedRaft.class, MUTANTS, TypedProbe.class);
    }
}
