// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.counter;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the arguments of the counter, and that the README prints it. */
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

    private static String program() throws IOException {
        String source =
                Files.readString(ROOT.resolve("examples/src/main/java/io/consenso/examples/counter/Counter.java"));
        return source.substring(source.indexOf("import "));
    }
}
