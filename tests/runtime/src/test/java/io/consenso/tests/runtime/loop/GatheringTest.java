// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests on which thread the loop runs for plain calls, with a transport whose tasks the test runs. */
class GatheringTest extends ReplicaTest {
    private final List<Runnable> tasks = new ArrayList<>();
    private boolean isOutOfMemory;

    private PeerId startAfterABurst() {
        prepare(3, 1);
        cluster.transport((_, transport) -> new ForwardingTransport(transport) {
            @Override
            public boolean tryRun(Runnable task) {
                if (isOutOfMemory) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                return tasks.add(task);
            }
        });
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "opens the session");
        finish(leader, burst(leader, 10));
        return leader;
    }

    private List<CompletableFuture<Bytes>> burst(PeerId peer, int count) {
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        node(peer)
                .run(() -> Stream.generate(() -> replica(peer).propose(Bytes.EMPTY))
                        .limit(count)
                        .forEach(replies::add));
        simulation.run(Duration.ofNanos(1));
        return replies;
    }

    private void finish(PeerId peer, List<CompletableFuture<Bytes>> replies) {
        List<Runnable> taken = List.copyOf(tasks);
        tasks.clear();
        node(peer).run(() -> taken.forEach(Runnable::run));
        replies.forEach(reply -> cluster.await(reply, SOON));
    }

    @Test
    void aBurstAfterABurstIsOneEntryAndOneTask() {
        PeerId leader = startAfterABurst();
        long before = cluster.status(leader).commitIndex();
        List<CompletableFuture<Bytes>> replies = burst(leader, 64);
        assertThat(tasks).hasSize(1);
        finish(leader, replies);
        assertThat(cluster.status(leader).commitIndex()).isEqualTo(before + 1);
    }

    @Test
    void singleCallsSoonNeedNoOtherThreadAgain() {
        PeerId leader = startAfterABurst();
        finish(leader, burst(leader, 1));
        List<CompletableFuture<Bytes>> replies = burst(leader, 1);
        assertThat(tasks).isEmpty();
        finish(leader, replies);
    }

    @Test
    void aBurstIsAnsweredIfTheTransportHasNoMemoryForTheTask() {
        PeerId leader = startAfterABurst();
        isOutOfMemory = true;
        List<CompletableFuture<Bytes>> replies = burst(leader, 3);
        assertThat(replies).hasSize(3);
        finish(leader, replies);
    }
}
