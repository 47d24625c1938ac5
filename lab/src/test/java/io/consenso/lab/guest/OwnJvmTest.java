// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what needs a JVM of its own. Each one has a single processor. */
@Tag("process")
class OwnJvmTest {
    private final Path directory;

    OwnJvmTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void nothingRemainsOfAnApplicationThatSharesTheLibrary() throws Exception {
        assertNothingRemains(Container.Contents.APPLICATION);
    }

    @Test
    void nothingRemainsOfAnApplicationThatContainsTheLibraryAndItsDependencies() throws Exception {
        assertNothingRemains(Container.Contents.DEPENDENCIES);
    }

    @Test
    @Tag("long")
    void nothingRemainsOfAnApplicationThatContainsOnlyTheLibrary() throws Exception {
        assertNothingRemains(Container.Contents.LIBRARY);
    }

    @Test
    void aShutdownHookClosesTheNodeWhileApplicationCodeExits() throws Exception {
        assertThat(run(ExitingApplication.STATUS, ExitingApplication.class, directory.toString()))
                .contains(ExitingApplication.CLOSED)
                .doesNotContain("closing continues without it");
    }

    private void assertNothingRemains(Container.Contents contents) throws Exception {
        assertThat(run(0, Container.class, contents.name(), directory.toString()))
                .contains("raft 100, paxos 100, large 100");
    }

    private String run(int status, Class<?> main, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:ActiveProcessorCount=1",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(args));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(2, TimeUnit.MINUTES);
            String printed = Files.readString(output);
            assertThat(hasEnded).as("the process has ended: %s", printed).isTrue();
            assertThat(process.exitValue()).as("%s", printed).isEqualTo(status);
            return printed;
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
