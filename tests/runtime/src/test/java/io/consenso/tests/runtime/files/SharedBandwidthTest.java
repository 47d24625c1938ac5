// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.NodeOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the limit for the snapshots that all groups of a node send, as streams and as directories. */
class SharedBandwidthTest extends DirectoryTest {
    private static final PeerId SENDER = PeerId.of("n1");
    private static final PeerId LATE = PeerId.of("n3");
    private static final int STATE_BYTES = 40_000;
    private static final int GROUPS = 4;

    @Test
    @Tag("slow")
    void theGroupsShareTheLimitEqually() {
        shareEqually(40_000);
    }

    @Test
    @Tag("long")
    void aChunkThatIsRequestedAgainWhileItWaitsIsSentOnce() {
        shareEqually(2_000);
    }

    private void shareEqually(long bytesPerSecond) {
        List<SimulatedCluster<?>> groups = leaveBehindInAll(bytesPerSecond);
        AtomicLong chunkBytes = new AtomicLong();
        simulation.network().filter((_, _, _, frame) -> {
            if (SNAPSHOT_CHUNK.isOf(frame)) {
                // Without the headers.
                chunkBytes.addAndGet(Math.max(0, frame.length() - 80));
            }
            return Verdict.DELIVER;
        });
        long millis = 1_000L * GROUPS * STATE_BYTES / bytesPerSecond;

        restart(LATE);

        run(millis * 8 / 10);
        assertThat(groups).allMatch(group -> group.status(LATE).appliedIndex() < 10);
        run(millis * 3 / 10 + 1_000);
        assertThat(groups).allMatch(group -> group.status(LATE).appliedIndex() >= 10);
        assertThat(chunkBytes.get()).isLessThan(GROUPS * STATE_BYTES * 11L / 10);
    }

    /** The first group has a directory and smaller chunks than the others. */
    private List<SimulatedCluster<?>> leaveBehindInAll(long bytesPerSecond) {
        options.snapshotEvery(1 << 30, 1 << 30, Duration.ofDays(1))
                .trailingEntries(0)
                .snapshotChunkBytes(CHUNK_BYTES / 2);
        prepare(3, 1);
        options.snapshotChunkBytes(1 << 20);
        List<SimulatedCluster<?>> groups = new ArrayList<>(List.of(cluster));
        while (groups.size() < GROUPS) {
            groups.add(cluster.furtherGroup(
                            "g" + groups.size(), engine(), _ -> new HookedMachine(new HookedMachine.Hooks()))
                    .options(options.build()));
        }
        NodeOptions limits = NodeOptions.builder()
                .memoryBytesMax(1L << 30)
                .snapshotBytesPerSecond(bytesPerSecond)
                .build();
        groups.forEach(group -> group.nodeOptions(limits));
        cluster.start();
        groups.forEach(group -> group.awaitLeader(SOON));
        run(500);
        groups.forEach(group -> group.await(group.transferLeadership(group.awaitLeader(SOON), SENDER), SOON));
        node(LATE).kill();
        for (SimulatedCluster<?> group : groups) {
            for (int i = 0; i < 10; i++) {
                group.await(group.propose(SENDER, Bytes.ofUtf8(i + "x".repeat(STATE_BYTES / 10))), SOON);
            }
            run(100);
            others(LATE).forEach(peer -> group.await(group.checkpoint(peer), SOON));
        }
        run(100);
        return groups;
    }

    @Test
    void thereIsNoLimitUnlessAPositiveOneIsSet() {
        assertThat(NodeOptions.defaults().snapshotBytesPerSecond()).isEmpty();
        NodeOptions limited = NodeOptions.builder().snapshotBytesPerSecond(5).build();
        assertThat(limited.toBuilder().build().snapshotBytesPerSecond()).hasValue(5);
        assertThatIllegalArgumentException()
                .isThrownBy(NodeOptions.builder().snapshotBytesPerSecond(0)::build)
                .withMessage("snapshotBytesPerSecond must be positive, is 0");
    }
}
