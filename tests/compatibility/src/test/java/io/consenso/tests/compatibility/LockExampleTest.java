// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.lock.GuardedFile;
import io.consenso.examples.lock.LockService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of {@code examples/lock-service} starts with the flags and the directory of each released build. */
@Tag("process")
class LockExampleTest {
    private static final String PROMISE =
            "Promise 2: what a released build has stored opens, whole, in every later build";

    @TempDir
    Path data;

    @Test
    @Tag("long")
    void continuesTheTokensOfFormat1() throws Exception {
        continuesTheTokens(
                "0.1",
                "--peers=a=" + LocalCluster.freePorts(1).getFirst(),
                "--data=" + data.resolve("a"),
                "--file=" + data.resolve(LockService.FILE),
                "--lease-ms=2000",
                "--parent=" + ProcessHandle.current().pid());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8"})
    void continuesTheTokensOfFormat2(String release) throws Exception {
        String address = "127.0.0.1:" + LocalCluster.freePorts(1).getFirst();
        continuesTheTokens(release, "--peers=a=" + address, "--listen=" + address, "--data=" + data);
    }

    private void continuesTheTokens(String release, String... flags) throws Exception {
        Sample.all().stream()
                .filter(sample -> sample.toString().equals(release + "/lock-service-raft"))
                .findFirst()
                .orElseThrow()
                .unpack(data);
        GuardedFile file = new GuardedFile(data.resolve(LockService.FILE));
        int stored = file.lines().size();
        long lastToken = new Expected(data).number("last token");
        List<String> arguments = new ArrayList<>(List.of("node", "--id=a", "--engine=raft", "--turn-ms=500"));
        arguments.addAll(List.of(flags));
        LocalProcess node =
                new LocalProcess("a", LocalProcess.java(LockService.class, arguments), data.resolve("a.log"));
        node.start();
        try {
            Waiting.until(
                    "the node has written, was refused or has ended",
                    () -> file.lines().size() > stored
                            || !node.isRunning()
                            || node.logLines().stream().anyMatch(line -> line.contains("REFUSED")));
        } finally {
            node.kill();
        }
        assertThat(file.lines().stream().skip(stored).map(GuardedFile.Line::token))
                .as("%s. The new tokens of the lock service; its output is %s", PROMISE, node.logLines())
                .isNotEmpty()
                .allMatch(token -> token > lastToken);
    }
}
