// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests what needs a JVM of its own. Most have a single processor. */
@Tag("process")
class OwnJvmTest {
    private final Path directory;

    OwnJvmTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    @Tag("long")
    void nothingRemainsOfAnApplicationThatSharesTheLibrary() throws Exception {
        assertNothingRemains(Container.Contents.APPLICATION);
    }

    @Test
    @Tag("long")
    void nothingRemainsOfAnApplicationThatContainsTheLibraryAndItsDependencies() throws Exception {
        assertNothingRemains(Container.Contents.DEPENDENCIES);
    }

    @Test
    @Tag("long")
    void nothingRemainsOfAnApplicationThatLooksANameUpBeforeItBinds() throws Exception {
        assertNothingRemains(Container.Contents.DEPENDENCIES, "localhost");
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

    @Test
    void virtualThreadsWithoutACarrierStopNoGroup() throws Exception {
        List<String> java = java("-Djdk.virtualThreadScheduler.parallelism=" + VirtualThreadLoad.CARRIERS);
        assertThat(run(java, 0, VirtualThreadLoad.class, directory.toString()))
                .contains("raft has served", "paxos has served");
    }

    @Test
    @Tag("long")
    void scarceDirectMemoryStaysWithinItsBound() throws Exception {
        assertThat(runWithDirectMemory("10M", 0, "paxos")).contains(DirectMemoryLoad.DONE);
    }

    @Test
    @Tag("long")
    void scarceDirectMemoryStaysWithinItsBoundWithTls() throws Exception {
        assertThat(runWithDirectMemory("10M", 0, "raft-tls")).contains(DirectMemoryLoad.DONE);
    }

    @Test
    void aStartWithTooLittleDirectMemoryNamesTheFlag() throws Exception {
        assertThat(runWithDirectMemory("512K", 1, "raft")).contains("raise -XX:MaxDirectMemorySize", "Node.start");
    }

    @Test
    void closedTransportsGiveTheirDirectMemoryBack() throws Exception {
        assertThat(run(java("-XX:MaxDirectMemorySize=2M"), 0, ClosedTransports.class))
                .contains("40 closed");
    }

    private String runWithDirectMemory(String limit, int status, String variant) throws Exception {
        List<String> java = new ArrayList<>(java("-XX:MaxDirectMemorySize=" + limit));
        java.addAll(List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:ActiveProcessorCount=64"));
        String printed = run(java, status, DirectMemoryLoad.class, directory.toString(), variant);
        printed.lines().filter(line -> line.startsWith("peak: ")).forEach(System.out::println);
        return printed;
    }

    /** The flag also applies to the threads of the library. */
    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void theSmallestStacksAreEnoughAndMayOverflow() throws Exception {
        List<String> java = new ArrayList<>(java("-Xss228k"));
        java.add("-XX:CompileCommand=exclude,*SmallStacks::partway");
        assertThat(run(java, 0, SmallStacks.class, directory.toString())).contains("all have survived");
    }

    private static List<String> java(String option) {
        return List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), option);
    }

    private void assertNothingRemains(Container.Contents contents, String... names) throws Exception {
        List<String> java = new ArrayList<>(java("-XX:ActiveProcessorCount=1"));
        // JDK 25 refers softly to the last record classes that it has linked. This clears what scarce memory would.
        java.add("-XX:SoftRefLRUPolicyMSPerMB=0");
        List<String> args = new ArrayList<>(List.of(contents.name(), directory.toString()));
        args.addAll(List.of(names));
        assertThat(run(java, 0, Container.class, args.toArray(String[]::new)))
                .contains("raft 100, paxos 100, large 100");
    }

    private String run(int status, Class<?> main, String... args) throws Exception {
        return run(java("-XX:ActiveProcessorCount=1"), status, main, args);
    }

    private String run(List<String> java, int status, Class<?> main, String... args) throws Exception {
        List<String> command = new ArrayList<>(java);
        command.addAll(
                List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName()));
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
