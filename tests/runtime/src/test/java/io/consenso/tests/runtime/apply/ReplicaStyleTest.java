// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.Restores;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The common part of the tests of replication styles: a simulated cluster whose leader fails at chosen moments.
 *
 * @param <S> the state machine
 */
abstract class ReplicaStyleTest<S extends Lines & ReplicatedState> extends ClusterTest<S> {
    /** Returns the lines of a member, in order. */
    List<String> held(PeerId peer) {
        return cluster.machine(peer).all();
    }

    /** Also waits until every member has a session. */
    @Override
    public PeerId start(int size, long seed) {
        PeerId leader = super.start(size, seed);
        cluster.peers().forEach(peer -> propose(peer, "hello " + peer));
        return leader;
    }

    String propose(PeerId peer, String command) {
        return await(send(peer, command));
    }

    String await(CompletableFuture<Bytes> answer) {
        return cluster.await(answer, SOON).toUtf8();
    }

    String ask(PeerId peer) {
        return await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE));
    }

    /** Drops all messages from this member from now on. */
    void mute(PeerId peer) {
        others(peer).forEach(other -> simulation.network().cutOneWay(peer, other));
    }

    long lastIndex(PeerId peer) {
        return cluster.node(peer).storage().log(GROUP).lastIndex();
    }

    /**
     * Waits until all other members have the new entry of the leader, then crashes the leader. The leader no longer
     * receives messages, so it cannot commit the entry.
     */
    void failWhenItsEntryIsElsewhere(PeerId leader) {
        long committed = cluster.status(leader).commitIndex();
        runUntil(() -> others(leader).stream().allMatch(peer -> lastIndex(peer) > committed));
        cluster.crash(leader);
        simulation.network().heal();
    }

    /** Proposes 60 requests on all members. Three of them begin with {@code poison}, and only these may be rejected. */
    void assertOnlyPoisonIsRejected(String message, Consumer<String> otherReplies) {
        List<CompletableFuture<Bytes>> answers = IntStream.range(0, 60)
                .mapToObj(i -> send(cluster.peers().get(i % 3), (i % 20 == 7 ? "poison" : "c") + i))
                .toList();
        for (int i = 0; i < answers.size(); i++) {
            CompletableFuture<Bytes> answer = answers.get(i);
            if (i % 20 == 7) {
                assertThatThrownBy(() -> await(answer))
                        .isInstanceOf(ConsensusException.Rejected.class)
                        .hasMessage(message);
            } else {
                otherReplies.accept(await(answer));
            }
        }
    }

    /** Checks that all members are up, have the same lines, and none has halted. */
    List<String> assertAllAgree() {
        cluster.awaitConverged(Duration.ofMinutes(1));
        assertThat(cluster.halted()).isEmpty();
        List<String> expected = held(cluster.peers().getFirst());
        for (PeerId peer : cluster.peers()) {
            assertThat(held(peer)).as("%s, seed %s", peer, simulation.seed()).isEqualTo(expected);
        }
        return expected;
    }

    @Test
    void aMomentOfTheArchiveIsRestored() {
        var archive = new MemoryArchiveStore();
        options.archive(archive);
        PeerId leader = start(3, 1);
        List<String> lines = List.copyOf(assertAllAgree());
        long index = lastIndex(leader);
        propose(leader, "undone");
        run(3_000);

        prepare(2, 2);
        PeerId first = Restores.prepare(cluster, archive, index);
        cluster.start();
        runUntil(() -> cluster.leader().isPresent());
        assertThat(held(first)).isEqualTo(lines);
        cluster.await(cluster.changeMembership(first, now -> now.withVoter(cluster.peer(2), "")), SOON);
        propose(cluster.peer(2), "new");
        assertThat(assertAllAgree()).hasSize(lines.size() + 1);
    }
}
