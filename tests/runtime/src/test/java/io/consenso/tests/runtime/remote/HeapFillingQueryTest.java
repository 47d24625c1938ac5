// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Frame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a query which may have filled the heap of one member does not reach a second one. A query contains the seconds
 * that it takes.
 */
class HeapFillingQueryTest extends RemoteTest {
    private static final ReadMode PATIENT = ReadMode.LINEARIZABLE.withTimeout(Duration.ofMinutes(5));

    private final List<PeerId> slowRuns = new ArrayList<>();
    private final Map<PeerId, Runnable> beforeNextSend = new HashMap<>();
    private boolean isListening = true;

    @Test
    void theRunningQueryFailsAndTheOneBehindItMoves() {
        PeerId leader = startWatched();
        var slow = remotely(client -> client.query(Bytes.ofLong(12), PATIENT));
        run(50);
        var quick = remotely(client -> client.query(Bytes.ofLong(0), PATIENT));
        run(50);
        haltForMemory(leader);

        assertThat(cluster.await(quick, SOON).toLong()).isEqualTo(1);
        assertRejectedAfterOneRun(slow, leader);
    }

    /** The router of partitions repeats a query that fails with {@code Halted}, and so do many applications. */
    @Test
    void aLocalQueryFailsWithHaltedOnlyIfItHasNotBegun() {
        PeerId leader = startWatched();
        var slow = cluster.query(leader, Bytes.ofLong(12), PATIENT);
        run(100);
        var waiting = cluster.query(leader, Bytes.ofLong(0), PATIENT);
        run(100);
        halt(leader, () -> {
            throw new UncheckedIOException(new IOException(new OutOfMemoryError("expected by the test")));
        });

        assertThat(failureOf(slow)).cause().isInstanceOf(OutOfMemoryError.class).hasMessageContaining("halted");
        assertThat(failureOf(waiting)).isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void aRunningQueryLeavesAMemberThatHaltsForAnotherCause() {
        PeerId leader = startWatched();
        var slow = askSlowly();
        halt(leader, () -> {
            throw new IllegalStateException("expected by the test");
        });

        assertMoves(slow, Duration.ofSeconds(18));
    }

    @Test
    void aQueryThatHasOutlastedTheTimeoutOfItsMemberFails() {
        options.requestTimeout(Duration.ofSeconds(5));
        limits = limits.withRequestTimeout(Duration.ofSeconds(50));
        PeerId leader = startWatched();
        var slow = remotely(client -> client.query(Bytes.ofLong(12)));
        run(9_000);
        haltForMemory(leader);

        assertRejectedAfterOneRun(slow, leader);
    }

    @Test
    void aQueryWaitsForAPausedMemberAndFailsIfThatHalts() {
        PeerId leader = startWatched();
        var slow = askSlowly();
        disconnect(leader);
        run(6_000);
        simulation.network().heal();
        haltForMemory(leader);

        assertRejectedAfterOneRun(slow, leader);
    }

    @Test
    void aPausedMemberThatRecoversAnswersTheQuery() {
        PeerId leader = startWatched();
        var slow = askSlowly();
        disconnect(leader);
        run(6_000);
        simulation.network().heal();

        assertThat(cluster.await(slow, Duration.ofSeconds(30)).toLong()).isEqualTo(1);
        assertThat(slowRuns).containsOnly(leader);
    }

    @Test
    void aQueryMovesAsSoonAsTheProcessIsGone() {
        PeerId leader = startWatched();
        var slow = askSlowly();
        node(leader).kill();
        run(100);
        isListening = false;

        assertMoves(slow, Duration.ofMillis(13_500));
    }

    @Test
    void aQueryLeavesAMemberThatStaysPaused() {
        PeerId leader = startWatched();
        var slow = askSlowly();
        disconnect(leader);

        assertMoves(slow, Duration.ofSeconds(75));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueryLeavesAPausedMemberInTimeForItsDeadline(boolean isConnectionReset) {
        PeerId leader = startWatched();
        var slow = remotely(client -> client.query(Bytes.ofLong(12), PATIENT.withTimeout(Duration.ofSeconds(20))));
        run(1_000);
        if (isConnectionReset) {
            disconnect(leader);
        } else {
            simulation.network().isolate(leader);
        }

        assertMoves(slow, Duration.ofSeconds(19));
    }

    @Test
    void aNewQueryLeavesAPausedMember() {
        PeerId leader = startWatched();
        simulation.network().isolate(leader);

        var quick = remotely(client -> client.query(Bytes.ofLong(0), PATIENT));
        assertThat(cluster.await(quick, Duration.ofSeconds(4)).toLong()).isEqualTo(1);
    }

    private void assertRejectedAfterOneRun(CompletableFuture<Bytes> slow, PeerId member) {
        assertThat(failureOf(slow))
                .isInstanceOf(ConsensusException.Rejected.class)
                .hasMessageContainingAll(member + " halted", "OutOfMemoryError");
        assertThat(slowRuns).containsExactly(member);
    }

    private void assertMoves(CompletableFuture<Bytes> slow, Duration within) {
        assertThat(cluster.await(slow, within).toLong()).isEqualTo(1);
        assertThat(slowRuns.stream().distinct()).hasSize(2);
    }

    private CompletableFuture<Bytes> askSlowly() {
        var slow = remotely(client -> client.query(Bytes.ofLong(12), PATIENT));
        run(1_000);
        return slow;
    }

    private void disconnect(PeerId member) {
        simulation.network().isolate(member);
        simulation.network().reset(member, REMOTE);
    }

    private void haltForMemory(PeerId member) {
        halt(member, () -> {
            throw new OutOfMemoryError("expected by the test");
        });
    }

    private void halt(PeerId member, Runnable throwing) {
        beforeNextSend.put(member, throwing);
        runUntil(() -> cluster.isHalted(member));
    }

    private PeerId startWatched() {
        transport = inner -> new ForwardingTransport(inner) {
            @Override
            public boolean isListening(PeerId peer) {
                return isListening;
            }
        };
        prepare(3, 1);
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public void send(String group, PeerId to, Frame frame) {
                        Runnable throwing = group.equals(GROUP) ? beforeNextSend.remove(self()) : null;
                        if (throwing != null) {
                            throwing.run();
                        }
                        super.send(group, to, frame);
                    }
                })
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        execute("first");
        run(1_000);
        for (PeerId peer : cluster.peers()) {
            hooks(peer).query = query -> {
                if (query.toLong() > 0) {
                    slowRuns.add(peer);
                    node(peer).takes(Duration.ofSeconds(query.toLong()));
                }
            };
        }
        return leader;
    }
}
