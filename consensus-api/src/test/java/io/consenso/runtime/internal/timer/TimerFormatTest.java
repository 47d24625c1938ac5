// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Pins bytes that snapshots contain. */
class TimerFormatTest {
    @Test
    void theManifestKeepsItsBytes() {
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
        header.getTimerManifestBuilder()
                .addExamples(ByteString.copyFromUtf8("a"))
                .setAllDecoded(true);
        assertThat(HexFormat.of().formatHex(header.build().toByteArray())).isEqualTo("9a02050a01611001");
    }

    @Test
    void aParkedTimerKeepsItsKey() {
        assertThat(HexFormat.of().formatHex(new TimerKey(Timer.Kind.LOG_TIME, Timers.PARKED_MILLIS, 1).encode()))
                .isEqualTo("00ffffffffffff21520000000000000001");
    }
}
