// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.fixtures.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a {@link FullHeapNode} with 64 MiB of heap. */
@Tag("long")
@Tag("process")
class FullHeapTest {
    @TempDir
    private Path directory;

    /** The JVM exits if an allocation fails on any thread. */
    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC", "-XX:+UseParallelGC", "-XX:+UseZGC"})
    void onlyTheQueriesThatOutgrowTheHeapFail(String collector) throws Exception {
        assertThat(run("queries", collector, "-XX:+ExitOnOutOfMemoryError"))
                .containsSubsequence(
                        "keeps the table: Rejected",
                        "keeps the index: Rejected",
                        "keeps single rows: Rejected",
                        "a function keeps the table: Rejected",
                        "keeps small rows: Rejected",
                        "many keep the table: 32 fail",
                        "keeps 4 MB: 400",
                        "counts the table: 8000",
                        "a command: 0");
    }

    @Test
    void aHaltIsLoggedAndEndsTheCallsWhileTheHeapStaysFull() throws Exception {
        assertThat(run("halt", "-XX:+UseG1GC"))
                .anyMatch(line -> line.endsWith("full/a: halted"))
                .containsSubsequence(
                        "the waiting query: Halted", "the command: OutcomeUnknown", "a later command: Halted");
    }

    private List<String> run(String scenario, String... flags) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(flags));
        command.addAll(List.of("-Xmx64m", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + directory));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FullHeapNode.class.getName()));
        command.addAll(List.of(scenario, directory.resolve("data").toString(), "" + FreePorts.next()));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor(3, TimeUnit.MINUTES);
        } finally {
            process.destroyForcibly().waitFor();
        }
        return Files.readAllLines(output);
    }
}
