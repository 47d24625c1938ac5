// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Role;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests that an engine answers reads with a lease, and that no read is stale. Extend this class and return the engine;
 * JUnit runs the tests.
 *
 * @param <M> the engine's messages
 */
public abstract class LeaseContract<M> {
    private final long timeoutNanos;
    private final EngineCluster<M> cluster;
    private final EngineReplica<M> leader;

    /**
     * Creates the contract for a cluster of three replicas that use leases and are not started yet.
     *
     * @param electionTimeout the duration of a lease
     */
    protected LeaseContract(EngineCluster<M> cluster, Duration electionTimeout) {
        timeoutNanos = electionTimeout.toNanos();
        this.cluster = cluster.start();
        leader = cluster.n(1);
        cluster.elect(leader);
        cluster.run(timeoutNanos / 5);
    }

    /** Returns the message with which a leader asks its successor to take over. */
    protected abstract Class<? extends M> handOver();

    private boolean mayRead() {
        long readId = leader.read();
        return leader.granted().stream().map(ReadGrant::readId).anyMatch(id -> id == readId);
    }

    @Test
    void aLeaderWithALeaseAnswersWithoutMessages() {
        leader.propose("a");
        cluster.settle();
        assertThat(mayRead()).isTrue();
        assertThat(cluster.network()).isEmpty();
    }

    @Test
    void aLinearizableReadDoesNotTrustTheLease() {
        leader.input(engine -> engine.read(1));
        assertThat(leader.granted()).isEmpty();

        cluster.settle();
        assertThat(leader.granted()).hasSize(1);
    }

    /** Without leases, a new leader would commit entries within a fraction of the election timeout. */
    @Test
    void aClosedConnectionDoesNotShortenTheLease() {
        cluster.isolate(leader);
        cluster.n(2).input(engine -> engine.disconnected(leader.id()));
        cluster.n(3).input(engine -> engine.disconnected(leader.id()));
        cluster.run(timeoutNanos / 2);
        assertThat(mayRead()).isTrue();
        assertNobodyElseHasCommitted();
        cluster.run(2 * timeoutNanos);
        assertThat(cluster.leaders()).hasSize(1).doesNotContain(leader);
    }

    /**
     * The followers may elect a leader before the lease ends. The cluster fails at a read of the old leader that misses
     * one of its commands.
     */
    @Test
    void noOtherLeaderCommitsUntilTheLastMomentOfTheLease() {
        leader.propose("a");
        cluster.settle();
        cluster.isolate(leader);
        cluster.n(2).input(engine -> engine.disconnected(leader.id()));
        cluster.n(3).input(engine -> engine.disconnected(leader.id()));
        assertThat(mayRead()).isTrue();

        for (int i = 0; i < 200 && mayRead(); i++) {
            assertNobodyElseHasCommitted();
            cluster.run(timeoutNanos / 100);
        }

        assertThat(mayRead()).isFalse();
        cluster.run(2 * timeoutNanos);
        assertThat(cluster.leaders()).hasSize(1).doesNotContain(leader);
    }

    /** n3 has not heard from the leader for a long time. n2 has answered it, but forgets this in a restart. */
    @Test
    void aRestartedVoterWaitsForTheEndOfTheLease() {
        cluster.cut(leader, cluster.n(3));
        cluster.cut(cluster.n(3), leader);
        cluster.run(3 * timeoutNanos);
        leader.propose("a");
        cluster.settle();
        cluster.isolate(leader);
        cluster.n(2).crash(0);
        cluster.n(2).start();
        for (int i = 0; i < 14; i++) {
            cluster.advance(timeoutNanos / 20);
            cluster.n(3).tick();
            cluster.settle();
        }
        assertNobodyElseHasCommitted();
        assertThat(mayRead()).isTrue();
        cluster.run(2 * timeoutNanos);
        assertThat(cluster.leaders()).hasSize(1).doesNotContain(leader);
    }

    @Test
    void aLeaderThatHandsOverEndsItsLeaseFirst() {
        leader.input(engine -> engine.transferLeadership(cluster.n(2).id()));
        cluster.deliver(leader, cluster.n(2), handOver());
        electSecondWithoutTheLeader();
        assertThat(mayRead()).isFalse();
        assertThat(leader.role()).isEqualTo(Role.LEADER);
    }

    /** The request to the successor arrives after the leader has given up the hand-over. */
    @Test
    void aLeaderThatHasGivenUpAHandOverUsesNoLeaseAnyMore() {
        leader.input(engine -> engine.transferLeadership(cluster.n(2).id()));
        Envelope<M> late = cluster.find(leader, cluster.n(2), handOver()).orElseThrow();
        cluster.drop(envelope -> handOver().isInstance(envelope.message()));
        for (int i = 0; i < 40; i++) {
            cluster.advance(timeoutNanos / 20);
            cluster.tickDue();
            leader.read();
            cluster.drop(envelope -> handOver().isInstance(envelope.message()));
            cluster.settle();
        }
        assertThat(leader.progress().successor()).isEmpty();
        cluster.deliverCopy(late);
        electSecondWithoutTheLeader();
        assertThat(mayRead()).isFalse();
    }

    private void assertNobodyElseHasCommitted() {
        cluster.leaders().stream().filter(other -> other != leader).forEach(other -> other.propose("new"));
        cluster.settle();
        assertThat(cluster.leaders())
                .allMatch(
                        any -> any.progress().commitIndex() <= leader.progress().commitIndex());
    }

    private void electSecondWithoutTheLeader() {
        cluster.isolate(leader);
        cluster.settle();
        assertThat(cluster.n(2).isLeader()).isTrue();
        cluster.n(2).propose("new");
        cluster.settle();
    }

    /** The clocks of the followers run much faster than the bound allows, so the leader serves a stale read. */
    @Test
    void clocksBeyondTheBoundCauseStaleReads() {
        cluster.isolate(leader);
        for (int i = 0; i < 50 && !cluster.n(2).isLeader(); i++) {
            cluster.n(3).timeOut();
            cluster.settle();
            cluster.n(2).timeOut();
            cluster.settle();
        }
        cluster.n(2).propose("new");
        cluster.settle();
        assertThatThrownBy(leader::read).isInstanceOf(AssertionError.class).hasMessageContaining("reads");
    }
}
