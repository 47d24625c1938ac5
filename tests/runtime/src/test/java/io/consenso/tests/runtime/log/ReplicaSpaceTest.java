// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.spi.Log;
import io.consenso.spi.StorageFullException;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups whose disks are nearly full. */
class ReplicaSpaceTest extends ReplicaTest {
    /** A storage from {@link #startWithLimit} that has so many entries refuses more, unless its peer is in the set. */
    private long entriesMax = Long.MAX_VALUE;

    private final Set<PeerId> unlimited = new HashSet<>();

    @Test
    void aLeaderWithoutSpaceHandsOverStopsWritingAndCatchesUpLater() {
        PeerId full = start(3);
        PeerId other = others(full).getFirst();
        node(full).disk().lowOnSpace(true);
        for (int i = 0; i < 200; i++) {
            propose(other, "a");
        }
        run(5_000);

        assertThat(cluster.leader().orElseThrow()).isNotEqualTo(full);
        assertThat(log(full).lastIndex()).isLessThan(60);
        assertThat(failureOf(send(full, "b"))).isInstanceOf(ConsensusException.NoSpace.class);
        assertThat(replica(full).health().problem()).contains("the disk is nearly full");

        node(full).disk().lowOnSpace(false);
        run(1_000);
        assertThat(propose(full, "c")).isEqualTo(201);
        assertAllAgree();
    }

    @Test
    @Tag("long")
    void withoutSpaceOnAMajorityCommandsAreRefusedAndQueriesContinue() {
        for (int healthy = 0; healthy <= 3; healthy++) {
            PeerId leader = start(3);
            propose(leader, "a");
            List<PeerId> full = healthy == 0 ? cluster.peers() : others(cluster.peer(healthy));
            full.forEach(peer -> node(peer).disk().lowOnSpace(true));
            propose(leader, "in the reserve");
            run(60_000);

            for (PeerId peer : cluster.peers()) {
                assertThat(failureOf(send(peer, "b"))).isInstanceOf(ConsensusException.NoSpace.class);
                assertThat(cluster.await(ask(peer), SOON).toLong()).isEqualTo(2);
            }

            full.forEach(peer -> node(peer).disk().lowOnSpace(false));
            run(1_000);
            cluster.peers().forEach(peer -> propose(peer, "c"));
            assertAllAgree();
            assertThat(texts(leader)).hasSize(5);
        }
    }

    @Test
    void aGroupThatRefusesCommandsSaysSoAndStaysReady() {
        PeerId leader = start(3);
        propose(leader, "a");
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(true));
        propose(leader, "in the reserve");
        run(5_000);

        for (PeerId peer : cluster.peers()) {
            String refusal = failureOf(send(peer, "b")).getMessage();
            String advice = replica(peer).advice().orElseThrow();
            assertThat(advice).startsWith("commands fail with NoSpace, because ");
            assertThat(refusal).contains(advice.substring(advice.indexOf("the disk")));
            assertThat(ReplicaFigures.of(replica(peer)).read(Metric.DISK_SPACE_STATE))
                    .isEqualTo(3);
            assertThat(replica(peer).health().isReady()).isTrue();
        }

        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(false));
        run(2_000);
        cluster.peers().forEach(peer -> assertThat(replica(peer).advice()).isEmpty());
    }

    @Test
    void aSingleReplicaContinuesWhenSpaceReturns() {
        PeerId only = start(1);
        propose(only, "a");
        node(only).disk().lowOnSpace(true);
        propose(only, "in the reserve");
        assertThat(failureOf(send(only, "b"))).isInstanceOf(ConsensusException.NoSpace.class);

        node(only).disk().lowOnSpace(false);
        run(1_000);
        assertThat(propose(only, "c")).isEqualTo(3);
    }

    @Test
    void aWriteWithoutSpaceIsHeldAndCompletesWhenSpaceReturns() {
        PeerId only = startWithLimit(1);
        propose(only, "a");
        entriesMax = 0;
        CompletableFuture<Bytes> held = send(only, "b");
        run(3_000);

        assertThat(held).isNotDone();
        assertThat(failureOf(send(only, "refused"))).isInstanceOf(ConsensusException.NoSpace.class);

        entriesMax = Long.MAX_VALUE;
        assertThat(cluster.await(held, SOON).toLong()).isEqualTo(2);
        run(1_000);
        assertThat(propose(only, "c")).isEqualTo(3);
        assertAllAgree();
    }

    /** Each log has room for few entries, so the compaction that frees space is behind a write that needs it. */
    @Test
    void aCompactionPassesHeldWrites() {
        options.trailingEntries(0);
        PeerId leader = startWithLimit(3);
        proposeMany(leader, 20, "a");
        entriesMax = log(leader).lastIndex() - log(leader).floor().index();
        CompletableFuture<Bytes> held = send(leader, "b");
        run(1_000);
        assertThat(held).isNotDone();

        cluster.peers().forEach(this::checkpoint);

        assertThat(cluster.await(held, SOON).toLong()).isEqualTo(21);
        assertAllAgree();
    }

    /** The follower applies entries that it could not store yet, so its snapshot is ahead of its disk. */
    @Test
    void aCompactionThatPassesHeldWritesKeepsTheirEntriesAboveTheFloor() {
        options.trailingEntries(0);
        PeerId leader = startWithLimit(3);
        PeerId follower = others(leader).getFirst();
        proposeMany(leader, 20, "a");
        run(1_000);
        long stored = log(follower).lastIndex();
        entriesMax = 0;
        unlimited.addAll(others(follower));
        propose(leader, "b");
        run(1_000);
        checkpoint(follower);
        run(1_000);

        assertThat(log(follower).floor().index()).isEqualTo(stored);

        node(follower).crash();
        entriesMax = Long.MAX_VALUE;
        restart(follower);
        assertAllAgree();
    }

    /** The next replica of the group must find the log as it is at the end of {@code close}. */
    @Test
    void aClosedReplicaWritesNothingWhenSpaceReturns() {
        PeerId only = startWithLimit(1);
        propose(only, "a");
        entriesMax = 0;
        CompletableFuture<Bytes> held = send(only, "b");
        run(100);
        long last = log(only).lastIndex();
        node(only).run(replica(only)::close);
        run(5_000);
        assertThat(held).isCompletedExceptionally();

        entriesMax = Long.MAX_VALUE;
        run(2_000);

        assertThat(log(only).lastIndex()).isEqualTo(last);
    }

    private PeerId startWithLimit(int size) {
        prepare(size, 1);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                Log log = log(GROUP);
                if (!unlimited.contains(node.peer())
                        && log.lastIndex() - log.floor().index() >= entriesMax
                        && batches.stream()
                                .anyMatch(batch -> !batch.batch().entries().isEmpty())) {
                    throw new StorageFullException("the log has too many entries");
                }
                super.write(batches);
            }
        });
        return cluster.start().awaitLeader(SOON);
    }
}
