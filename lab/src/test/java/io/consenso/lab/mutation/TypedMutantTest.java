// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Shows that a trial with failing codecs can fail, and that the unchanged code passes it. */
final class TypedMutantTest extends MutantTest {
    private static final Mutant MUTANT = new Mutant(
            "null-command-applied",
            "A command that is decoded to null is rejected.",
            "consensus-api/Schema.java",
            "Objects.requireNonNull(codec.decode(bytes))",
            "codec.decode(bytes)");

    TypedMutantTest() {
        super(TestedRaft.class, List.of(MUTANT), TypedProbe.class);
    }
}
