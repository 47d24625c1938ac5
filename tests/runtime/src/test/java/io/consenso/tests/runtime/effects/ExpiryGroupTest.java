// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.StorageFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The common part of the tests of expiry. Their storages accept an erasure, and have no files to rewrite. */
abstract class ExpiryGroupTest extends RemindersTest {
    private final Set<PeerId> refusingOnce = new HashSet<>();

    @Override
    public void prepare(int size, long seed) {
        super.prepare(size, seed);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public void eraseDeleted(String group) {}

            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                if (refusingOnce.remove(node.peer())) {
                    throw new StorageFullException("no space");
                }
                super.write(batches);
            }
        });
    }

    CompletableFuture<Long> beginErasure(PeerId peer) {
        return node(peer).call(() -> replica(peer).admin().eraseDeleted());
    }

    void erase(PeerId peer) {
        cluster.await(beginErasure(peer), Duration.ofHours(1));
    }

    long lastIndex() {
        return cluster.status(cluster.awaitLeader(SOON)).commitIndex();
    }

    /** A node notices that its disk is low at its next write. */
    void fillDisks() {
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(true));
        execute(cluster.awaitLeader(SOON), "nothing");
        run(3_000);
        assertThatThrownBy(() -> execute(cluster.awaitLeader(SOON), "nothing"))
                .isInstanceOf(ConsensusException.NoSpace.class);
    }

    /** Returns whether the leader logs the removal of a consumer, which takes one of the writes that a full disk grants. */
    boolean grantsAWrite() {
        long before = lastIndex();
        PeerId leader = cluster.awaitLeader(SOON);
        var _ = node(leader).call(() -> replica(leader).admin().removeConsumer("unknown"));
        run(1_000);
        return lastIndex() > before;
    }

    /** After a write has found no space, a node grants no further ones. */
    void fillDisksAndUseUpTheirWrites() {
        fillDisks();
        refusingOnce.addAll(cluster.peers());
        assertThat(grantsAWrite()).isTrue();
        assertThat(grantsAWrite()).isFalse();
    }

    void assertSilent() {
        run(60_000);
        long index = lastIndex();
        run(Duration.ofMinutes(20).toMillis());
        assertThat(lastIndex()).isEqualTo(index);
        assertThat(cluster.halted()).isEmpty();
    }
}
