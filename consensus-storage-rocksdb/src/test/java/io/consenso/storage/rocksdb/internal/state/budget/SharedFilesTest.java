// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedFilesTest {
    private static int limitOfEach(int databases, long processLimit) {
        var files = new SharedFiles(2_048, processLimit);
        for (int i = 0; i < databases; i++) {
            files.report(new AtomicInteger()::incrementAndGet, 1_000);
        }
        return files.limit();
    }

    @Test
    void aHighLimitOfTheProcessLeavesTheOptionInForce() {
        assertThat(limitOfEach(8, 65_536)).isEqualTo(256);
    }

    @Test
    void aLowLimitOfTheProcessLeavesRoomForConnections() {
        assertThat(8 * limitOfEach(8, 1_024)).isBetween(160, 512);
    }
}
