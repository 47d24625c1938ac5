// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.internal.file.SharedVolume.Pressure;
import io.consenso.storage.rocksdb.internal.log.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.log.space.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the budget of a simulated volume, whose reserve is 64 MiB. */
final class ReserveReleaseTest {
    private static final long MIB = 1 << 20;

    private final AtomicLong free = new AtomicLong();
    private final SpaceBudget budget = new SpaceBudget(
            "a", new Volume(() -> 1024 * MIB, free::get), RocksStorage.spaceLimits(RocksOptions.defaults()));

    private boolean acceptsCommandsWith(long freeMebibytes) {
        free.set(freeMebibytes * MIB);
        return budget.measure();
    }

    @Test
    void commandsLeaveTheClaimOfTheStatesFree() {
        budget.claimForStates(100 * MIB);

        assertThat(acceptsCommandsWith(164)).isTrue();
        assertThat(acceptsCommandsWith(163)).isFalse();
    }

    @Test
    void eachRequestReleasesHalfOfTheRestUntilSpaceReturns(@TempDir Path directory) throws IOException {
        budget.acceptReleases(directory);
        assertThat(acceptsCommandsWith(60)).isFalse();

        Path request = Files.createFile(directory.resolve("USE-RESERVE"));
        assertThat(acceptsCommandsWith(60)).isTrue();
        assertThat(request).doesNotExist();
        assertThat(budget.pressure()).isEqualTo(Pressure.URGENT);
        assertThat(acceptsCommandsWith(31)).isFalse();

        Files.createFile(request);
        assertThat(acceptsCommandsWith(31)).isTrue();

        assertThat(acceptsCommandsWith(128)).isTrue();
        assertThat(budget.pressure()).isEqualTo(Pressure.SHORT);
        assertThat(acceptsCommandsWith(60)).isFalse();
    }
}
