// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.examples.internal.StartProgress.Usage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class StartProgressTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void aTrickleOfProcessorTimeCountsOnlyAtFirst() {
        assertThat(new Usage(1_500, 0).isAheadOf(new Usage(1_000, 0), MINUTE)).isTrue();
        assertThat(new Usage(5_500, 0).isAheadOf(new Usage(5_000, 0), MINUTE)).isFalse();
    }

    @Test
    void aLongReplayCounts() {
        assertThat(new Usage(3_630_000, 0).isAheadOf(new Usage(3_600_000, 0), MINUTE))
                .isTrue();
    }

    @Test
    @Tag("process")
    @Timeout(120)
    void theLauncherWaitsWhileTheDataGrowsAndEndsWhenNothingMoves(@TempDir Path data) throws Exception {
        Duration timeout = Duration.ofMillis(100);
        Path file = Files.createFile(Files.createDirectory(data.resolve("a")).resolve("file"));
        Launcher<LaunchedNode> launcher = Launcher.in(data);
        LaunchedNode node = new LaunchedNode("test", LauncherTest.Node.class, "a", List.of("good"), data);
        launcher.start(node);
        try {
            long size = launcher.await(
                    "file", timeout, () -> Optional.of(grow(file)).filter(bytes -> bytes == 10));
            assertThat(size).isEqualTo(10);
            assertThatThrownBy(() -> launcher.await("leader", timeout, Optional::empty))
                    .hasMessageContainingAll("no leader after", "no progress");
        } finally {
            launcher.remove(node);
        }
    }

    @Test
    @Tag("process")
    @Timeout(120)
    void theLauncherGivesUpOnNodesThatWorkForEver(@TempDir Path data) throws Exception {
        Path file = Files.createFile(Files.createDirectory(data.resolve("a")).resolve("file"));
        Launcher<LaunchedNode> launcher = Launcher.in(data);
        LaunchedNode node = new LaunchedNode("test", LauncherTest.Node.class, "a", List.of("good"), data);
        launcher.start(node);
        try {
            assertThatThrownBy(() -> launcher.await(
                            "leader",
                            Duration.ZERO,
                            () -> Optional.of(grow(file)).filter(bytes -> bytes > 70)))
                    .hasMessageContainingAll("no leader after", "still busy");
        } finally {
            launcher.remove(node);
        }
    }

    private static long grow(Path file) {
        try {
            return Files.size(Files.writeString(file, "x", StandardOpenOption.APPEND));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
