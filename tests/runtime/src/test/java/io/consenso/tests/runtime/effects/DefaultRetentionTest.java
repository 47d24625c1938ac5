// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.EventPosition;
import io.consenso.PeerId;
import io.consenso.client.StateDigest;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.internal.metrics.Metric;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.StateDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many events stay on disk if only {@code feedBytesMax} is set. */
@Tag("slow")
class DefaultRetentionTest extends RemindersTest {
    private static final double MEBIBYTE = 1 << 20;

    private final Map<PeerId, Long> freeBytes = new HashMap<>();

    private PeerId startOnVolumes(int size) {
        prepare(size, 1);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public StateDisk stateDisk() {
                return new StateDisk() {
                    @Override
                    public void sync(Path path) throws IOException {
                        storage.stateDisk().sync(path);
                    }

                    @Override
                    public long availableBytes() {
                        return freeBytes.getOrDefault(node.peer(), 1L << 40);
                    }
                };
            }
        });
        PeerId leader = cluster.start().awaitLeader(SOON);
        run(1_000);
        return leader;
    }

    private double keptOnAFullVolume(PeerId peer) {
        freeBytes.put(peer, 0L);
        run(2_000);
        return metric(peer, Metric.FEED_BYTES) / MEBIBYTE;
    }

    private double emitMebibytes(PeerId peer, int count) {
        for (int i = 0; i < count; i++) {
            execute(peer, "many 0 16 65536");
        }
        execute(peer, "nothing");
        run(100);
        return metric(peer, Metric.FEED_BYTES) / MEBIBYTE;
    }

    @Test
    void feedBytesMaxLimitsOnlyTheHeap() {
        options.feedBytesMax(17 << 20);
        assertThat(emitMebibytes(start(1), 30)).isGreaterThan(30);
    }

    @Test
    void anIdleReplicaDropsEventsWhenItsVolumeFillsAndStillAgreesWithTheOthers() {
        machines = _ -> new Noise();
        PeerId leader = startOnVolumes(2);
        emitMebibytes(leader, 22);

        assertThat(keptOnAFullVolume(leader)).isBetween(16.0, 17.0);

        assertThat(subscribe(leader, EventPosition.FIRST).lost().isOfAnotherHistory())
                .isFalse();
        assertThat(cluster.peers()).anyMatch(peer -> metric(peer, Metric.FEED_BYTES) > 22 * MEBIBYTE);
        assertThat(check().stream().map(StateDigest::value).distinct()).hasSize(1);
    }

    @Test
    void aFullVolumeKeepsWhatANamedConsumerNeeds() {
        machines = _ -> new Noise();
        PeerId only = startOnVolumes(1);
        var isDown = new AtomicBoolean(true);
        node(only)
                .run(() -> replica(only).consume("outbox", _ -> {
                    if (isDown.get()) {
                        throw new IOException("the broker is down");
                    }
                }));
        run(1_000);
        emitMebibytes(only, 22);
        assertThat(keptOnAFullVolume(only)).isGreaterThan(22);

        isDown.set(false);
        run(60_000);
        assertThat(keptOnAFullVolume(only)).isBetween(16.0, 19.0);
    }

    @Test
    void eventsCountWithTheirCompressedSize() {
        PeerId only = startOnVolumes(1);
        emitMebibytes(only, 22);
        checkpoint(only);

        assertThat(keptOnAFullVolume(only)).isGreaterThan(22);
    }

    @Test
    void theEventsOfAnEarlierRunStay() {
        ReplicaOptions withoutRetention = options.build();
        options.feedRetentionBytes(1 << 30);
        PeerId only = start(1);
        double kept = emitMebibytes(only, 24);
        assertThat(kept).isGreaterThan(24);
        checkpoint(only);

        options = withoutRetention.toBuilder();
        restartAll();

        assertThat(emitMebibytes(only, 0)).isEqualTo(kept);
        assertThat(emitMebibytes(only, 8)).isBetween(kept + 7, kept + 9);
    }
}
