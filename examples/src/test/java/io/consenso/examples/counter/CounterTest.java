// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.counter;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.raft.Raft;
import io.consenso.testkit.trial.Trial;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the arguments and the trial of the counter, and that the README prints it. */
class CounterTest {
    private static final Path ROOT = requireNonNull(Path.of("").toAbsolutePath().getParent());

    @Test
    void theReadmeContainsTheWholeSource() throws IOException {
        assertThat(Files.readString(ROOT.resolve("README.md"))).contains("```java\n" + program() + "```\n");
    }

    @Test
    void itStaysUnderFortyLinesImportsAndAll() throws IOException {
        assertThat(program().lines()).hasSizeLessThan(40);
    }

    @Test
    void itRefusesAnythingButTheNameOfAMember() {
        for (String[] args : new String[][] {{}, {"d"}, {"A"}, {"ab"}, {"a", "paxos"}}) {
            assertThatThrownBy(() -> Counter.main(args)).hasMessage("pass one of [a, b, c]");
        }
    }

    @Test
    @Tag("slow")
    void itsTrialPrintsOneShortLine() {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            Trial.of(Raft.engine(), Counter::new)
                    .faultyFor(Duration.ofSeconds(2))
                    .run(1);
        } finally {
            System.setOut(before);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .containsPattern("(?m)^from seed -?\\d+ on: the trial passed \\d+ runs?\\R\\z")
                .doesNotContain("effects:");
    }

    private static String program() throws IOException {
        String source =
                Files.readString(ROOT.resolve("examples/src/main/java/io/consenso/examples/counter/Counter.java"));
        return source.substring(source.indexOf("import "));
    }
}
