// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Replica;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The common part of the tests whose state machine is a journal. */
abstract class ReplicaTest extends ClusterTest<HookedMachine> {
    final Map<PeerId, HookedMachine.Hooks> hooks = new HashMap<>();

    @Override
    HookedMachine machine(PeerId peer) {
        return new HookedMachine(hooks(peer));
    }

    @Override
    void forget() {
        hooks.clear();
    }

    /** Starts a new cluster and returns its leader. */
    PeerId start(int size) {
        return start(size, 1);
    }

    HookedMachine.Hooks hooks(PeerId peer) {
        return hooks.computeIfAbsent(peer, key -> new HookedMachine.Hooks());
    }

    Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    /** Proposes a command and waits for its reply: the number of commands applied so far. */
    long propose(PeerId peer, String command) {
        return cluster.await(send(peer, command), SOON).toLong();
    }

    void proposeMany(PeerId peer, int count, String prefix) {
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            answers.add(send(peer, prefix + i));
            simulation.run(Duration.ofMillis(1));
        }
        answers.forEach(answer -> cluster.await(answer, SOON));
    }

    CompletableFuture<Bytes> ask(PeerId peer) {
        return cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE);
    }

    /** Returns the cause with which the future fails. */
    Throwable failureOf(CompletableFuture<?> future) {
        Throwable thrown = catchThrowable(() -> cluster.await(future, Duration.ofMinutes(1)));
        assertThat(thrown).as("should have failed").isNotNull();
        return thrown;
    }

    List<String> texts(PeerId peer) {
        return cluster.machine(peer).texts();
    }

    Log log(PeerId peer) {
        return node(peer).storage().log(GROUP);
    }

    SnapshotStore snapshots(PeerId peer) {
        return node(peer).storage().snapshots(GROUP);
    }

    /** Restarts the member and waits until its replica has started or failed to start. */
    void restart(PeerId peer) {
        cluster.restart(peer);
        simulation.run(Duration.ofNanos(1));
    }

    /** Checks that further calls of the replica fail at once. Returns their causes: of a command, two queries, a checkpoint. */
    List<Throwable> assertRefusesCalls(PeerId peer) {
        List<CompletableFuture<?>> late = List.of(
                send(peer, "late"),
                ask(peer),
                cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL),
                cluster.checkpoint(peer));
        run(1);
        assertThat(late).allMatch(CompletableFuture::isDone);
        List<Throwable> causes = late.stream().map(this::failureOf).toList();
        assertThat(causes).allMatch(ConsensusException.Halted.class::isInstance);
        return causes;
    }

    /** Checks that all members are up, have applied the same commands, and none has halted. */
    void assertAllAgree() {
        cluster.awaitConverged(Duration.ofMinutes(1));
        assertThat(cluster.halted()).isEmpty();
        List<String> expected = texts(cluster.peers().get(0));
        for (PeerId peer : cluster.peers()) {
            assertThat(texts(peer)).as("%s, seed %s", peer, simulation.seed()).isEqualTo(expected);
            assertThat(cluster.machine(peer)
                            .journal()
                            .agreesWith(cluster.machine(cluster.peers().get(0)).journal()))
                    .isTrue();
        }
    }
}
