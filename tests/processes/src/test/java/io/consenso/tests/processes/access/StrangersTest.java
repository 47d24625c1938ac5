// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link Strangers} in a network namespace of its own, which has no route to any other machine. */
@Tag("process")
class StrangersTest {
    private static final String ADDRESSES =
            "ip link set lo up && for n in 1 2 3 99; do ip address add 10.77.0.$n/32 dev lo || exit 1; done && exec \"$@\"";

    @Test
    void noStrangerGetsInWithDefaultSettings(@TempDir Path directory) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "exec unshare -rn \"$@\"", "sh", "sh", "-c", ADDRESSES, "sh"));
        assumeTrue(
                System.getenv("CI") != null || succeeds(command), "this needs network namespaces, and the program ip");
        Path hosts = Files.writeString(directory.resolve("hosts"), "10.77.0.1 one.test\n127.0.0.1 localhost\n");
        Path output = directory.resolve("output");
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of("-Djdk.net.hosts.file=" + hosts, "-Djava.io.tmpdir=" + directory));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), Strangers.class.getName(), directory.toString()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasPassed = process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;

            assertThat(hasPassed).as(Files.readString(output)).isTrue();
            assertThat(Files.readString(output)).doesNotContain("consenso-secret-1-", "consenso-client-1-");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    private static boolean succeeds(List<String> prefix) throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.add("true");
        return new ProcessBuilder(command).start().waitFor() == 0;
    }
}
