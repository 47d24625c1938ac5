// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class NodeOptionsTest {
    @Test
    void connectionsLeaveFilesForTheStorageAndTheApplication() {
        assertThat(NodeOptions.connectionsFor(256)).isEqualTo(64);
        assertThat(NodeOptions.connectionsFor(1_024)).isEqualTo(512);
        assertThat(NodeOptions.connectionsFor(4_096)).isEqualTo(3_072);
        assertThat(NodeOptions.connectionsFor(1L << 30)).isEqualTo(11_000);
    }

    @Test
    void settingsThatCannotWorkAreRefusedByName() {
        assertThatThrownBy(() -> NodeOptions.builder().memoryBytesMax(256).build())
                .hasMessage("memoryBytesMax must be at least 64 KiB, is 256");
        assertThatThrownBy(() -> NodeOptions.builder().connectionsMax(0).build())
                .hasMessage("connectionsMax must be positive, is 0");
    }
}
