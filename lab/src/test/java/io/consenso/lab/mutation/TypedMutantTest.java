// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Tests bugs in the handling of exceptions from codecs and disks. {@link TypedProbe} finds them. */
final class TypedMutantTest extends MutantTest {
    private static final String SCHEMA = "io/consenso/Schema.java";
    private static final String SURROUNDED = "io/consenso/runtime/SurroundedState.java";
    private static final String QUERIES = "io/consenso/runtime/QueryRunner.java";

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
                    SURROUNDED,
                    "return surroundings.call(code); }",
                    """
                    return surroundings.call(code);
                    } catch (RuntimeException e) {
                        if (e.getCause() instanceof IOException) { throw new IOError(e); }
                        throw e;
                    }"""),
            new Mutant(
                    "disk-error-is-a-reply",
                    "An error that the state has seen on its disk halts the replica.",
                    SURROUNDED,
                    "throw new IOError(error.get());",
                    ""),
            new Mutant(
                            "error-of-a-query-halts",
                            "A query halts nothing, whatever it throws.",
                            QUERIES,
                            "Surroundings.isolate(() -> read.fail(thrown));",
                            "if (thrown instanceof IOError) { fault.accept(thrown); } read.fail(thrown);")
                    .foundBy("BadInputTest#aQueryHaltsNothingWhateverItThrows"),
            new Mutant(
                            "refused-command-applied",
                            "No build applies a command that the leader has refused.",
                            "io/consenso/runtime/CommandBlock.java",
                            "with(first, writer.finish(), marked.rejections)",
                            "with(first, writer.finish())")
                    .foundBy("AdmissionTest#aLaterBuildDoesNotApplyWhatWasRefused"),
            new Mutant(
                            "refusal-logged-too-early",
                            "Only a group with version 4 of the library logs refusals.",
                            "io/consenso/runtime/CommandIntake.java",
                            "Format.REFUSED_COMMANDS.isWritten(context.options(), replica.version())",
                            "true")
                    .foundBy("AdmissionTest#belowItsVersionOfTheLibraryTheCommandOfAClientIsLoggedAndRejected"));

    TypedMutantTest() {
        super(TestedRaft.class, MUTANTS, TypedProbe.class);
    }
}
