// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class UpTest {
    private static final int PORTS = 9;

    @Test
    @Tag("long")
    void etcdctlWorksAtOnceAndASignalStopsAllMembers(@TempDir Path directory) throws Exception {
        Programs.requireInstalled("etcdctl");
        int port = IntStream.generate(() -> LocalCluster.freePorts(PORTS).getFirst())
                .filter(first -> IntStream.range(first, first + PORTS).allMatch(LocalCluster::isFree))
                .findFirst()
                .orElseThrow();
        try (Programs programs = new Programs(directory)) {
            LocalProcess up = programs.start("etcd up --port " + port + " --data " + directory.resolve("data"));
            Programs.awaitOutput(up, "Press Ctrl-C");

            String first = "etcdctl --command-timeout=60s --endpoints=127.0.0.1:" + port;
            String last = "etcdctl --command-timeout=60s --endpoints=127.0.0.1:" + (port + 6);
            assertThat(programs.run(first + " put greeting hello")).isEqualTo("OK\n");
            assertThat(programs.run(last + " get greeting")).isEqualTo("greeting\nhello\n");
            assertThat(programs.run(last + " endpoint health --cluster").lines())
                    .hasSize(3)
                    .allMatch(line -> line.contains("is healthy"));
            assertThat(Programs.get(port + 2, "/livez")).startsWith("HTTP/1.1 200");
            assertThat(Programs.get(port + 2, "/health"))
                    .startsWith("HTTP/1.1 200")
                    .endsWith("\n{\"health\":\"true\"}");
            assertThat(Programs.get(port + 2, "/metrics")).contains("group=\"etcd\"");
            assertThat(Programs.get(port, "/health")).doesNotStartWith("HTTP/1.1 200");
            Path log = directory.resolve("data/a.log");
            Programs.await("a line about HTTP/1", () -> Files.readString(log).contains("Unexpected HTTP/1.x request"));

            List<ProcessHandle> members = up.process().children().toList();
            assertThat(up.stop()).isTrue();
            assertThat(members).hasSize(3).noneMatch(ProcessHandle::isAlive);
            assertThat(Files.readString(log)).doesNotContain("halted", "ERROR", "\tat ");
        }
    }
}
