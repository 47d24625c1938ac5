// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.runtime.ReplicaOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many events stay on disk if only {@code feedBytesMax} is set. */
@Tag("long")
class DefaultRetentionTest extends RemindersTest {
    private static final double MEBIBYTE = 1 << 20;

    private double emitMebibytes(PeerId peer, int count) {
        for (int i = 0; i < count; i++) {
            execute(peer, "many 0 16 65536");
        }
        execute(peer, "nothing");
        run(100);
        return metric(peer, Metric.FEED_BYTES) / MEBIBYTE;
    }

    @Test
    void feedBytesMaxIsTheLimit() {
        options.feedBytesMax(17 << 20);
        assertThat(emitMebibytes(start(1), 30)).isBetween(17.0, 23.0);
    }

    @Test
    void theEventsOfAnEarlierRunStayAndDoNotGrow() {
        ReplicaOptions withoutRetention = options.build();
        options.feedRetentionBytes(1 << 30);
        PeerId only = start(1);
        double kept = emitMebibytes(only, 24);
        assertThat(kept).isGreaterThan(24);
        checkpoint(only);

        options = withoutRetention.toBuilder();
        restartAll();

        assertThat(emitMebibytes(only, 0)).isEqualTo(kept);
        assertThat(emitMebibytes(only, 8)).isBetween(kept - 1, kept + 1);
    }
}
