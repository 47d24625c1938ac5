// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.spi.Entry;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a witness helps to commit and to elect, but stores no commands and never leads. Extend this class and pass
 * a cluster; JUnit runs the tests.
 *
 * @param <M> the engine's messages
 */
public abstract class WitnessContract<M> {
    private final long timeoutNanos;
    private final EngineCluster<M> cluster;
    private final EngineReplica<M> first;
    private final EngineReplica<M> second;
    private final EngineReplica<M> witness;

    /** Creates the contract for a started cluster of three replicas, of which the third is a witness. */
    protected WitnessContract(EngineCluster<M> cluster, Duration electionTimeout) {
        timeoutNanos = electionTimeout.toNanos();
        this.cluster = cluster;
        first = cluster.n(1);
        second = cluster.n(2);
        witness = cluster.n(3);
        cluster.elect(first);
        cluster.run(timeoutNanos);
    }

    private void assertHasNoCommands(EngineReplica<M> replica) {
        assertThat(replica.disk().entries(1, Long.MAX_VALUE, Long.MAX_VALUE))
                .isNotEmpty()
                .noneMatch(entry -> entry.kind() == Entry.Kind.COMMANDS);
    }

    @Test
    void theLeaderAndTheWitnessCommitWithoutTheOtherReplica() {
        second.crash(0);
        first.propose("a");
        cluster.runUntil(() -> first.appliedPayloads().contains("a"));
        first.propose("b");
        cluster.settle();
        assertThat(first.appliedPayloads()).as("without a pause").containsExactly("a", "b");
        cluster.run(timeoutNanos);
        assertThat(witness.log().lastIndex()).isEqualTo(first.log().lastIndex());
        assertHasNoCommands(witness);
    }

    @Test
    void aReplicaWithoutTheLastCommandIsNotElected() {
        second.crash(0);
        first.propose("a");
        cluster.runUntil(() -> first.appliedPayloads().contains("a"));
        first.crash(0);
        second.start();
        cluster.run(20 * timeoutNanos);
        assertThat(cluster.leaders()).isEmpty();
        first.start();
        cluster.runUntil(() -> second.appliedPayloads().contains("a"));
    }

    @Test
    void aWitnessNeverLeads() {
        assertThat(witness.role()).isEqualTo(Role.WITNESS);
        first.input(engine -> engine.transferLeadership(witness.id()));
        cluster.run(timeoutNanos / 10);
        assertThat(first.progress().successor()).isEmpty();
        cluster.isolate(witness);
        cluster.run(10 * timeoutNanos);
        cluster.heal();
        first.crash(0);
        second.crash(0);
        cluster.run(10 * timeoutNanos);
        assertThat(witness.role()).isEqualTo(Role.WITNESS);
        second.start();
        cluster.runUntil(second::isLeader);
        assertThat(witness.role()).isEqualTo(Role.WITNESS);
    }

    @Test
    void aLeaderThatStopsHandsOverToTheOtherReplica() {
        first.input(engine -> engine.resign());
        cluster.run(timeoutNanos / 10);
        assertThat(second.isLeader()).isTrue();
    }

    /**
     * The witness receives less data than the other replica, so it would often be faster. If it had entries that the
     * other replica lacks, the group would stop with the leader.
     */
    @Test
    void theWitnessIsNeverAheadOfAReplicaThatAnswers() {
        cluster.cut(first, second);
        first.propose("a");
        cluster.settle();
        first.crash(0);
        cluster.heal();
        cluster.runUntil(second::isLeader);
        second.propose("b");
        cluster.runUntil(() -> second.appliedPayloads().contains("b"));
    }

    /** If the witness had an entry that its leader lost in a power failure, it would not vote for that leader again. */
    @Test
    void theWitnessHasNothingThatTheLeaderCanLose() {
        second.crash(0);
        first.propose("a");
        cluster.runUntil(() -> first.appliedPayloads().contains("a"));
        first.diskInstant(false);
        first.propose("b");
        cluster.run(timeoutNanos / 2);
        first.crash(0);
        first.diskInstant(true);
        first.start();
        cluster.runUntil(first::isLeader);
        cluster.runUntil(() -> first.appliedPayloads().equals(List.of("a")));
    }

    /** A replica can forget at a restart which entries are committed. The witness cannot send them. */
    @Test
    void aRestartedLeaderNeedsNothingFromTheWitness() {
        second.crash(0);
        first.propose("a");
        cluster.runUntil(() -> first.appliedPayloads().contains("a"));
        cluster.settle();
        witness.takeSnapshot(witness.applied());
        first.crash(0);
        first.start();
        cluster.runUntil(() -> first.isLeader() && first.appliedPayloads().contains("a"));
    }

    /** More entries follow than a Multi-Paxos voter accepts beyond those that it knows to be committed. */
    @Test
    void theOtherReplicaAndTheWitnessCommitAndTakeOverWhileTheDiskOfTheLeaderHangs() {
        first.diskInstant(false);
        first.propose("a");
        cluster.run(timeoutNanos / 2);
        for (int i = 0; i < 5; i++) {
            first.propose(Collections.nCopies(500, "b").toArray(String[]::new));
            cluster.settle();
        }
        assertThat(first.commit()).isEqualTo(first.log().lastIndex()).isGreaterThan(2500);
        first.input(engine -> engine.blockedByDisk(timeoutNanos));
        cluster.settle();
        assertThat(second.isLeader()).isTrue();
    }

    /** The leader and the witness alone could commit four times as fast as the other replica writes. */
    @Test
    void aSlowReplicaThatIsBehindCatchesUpUnderLoad() {
        fallBehind();
        long before = first.commit();
        for (int i = 0; i < 100; i++) {
            second.finishWrite();
            commitUpTo(4);
        }
        assertThat(first.commit()).isGreaterThan(before + 50);
        assertThat(second.disk().lastIndex()).isGreaterThanOrEqualTo(first.commit());
        first.crash(0);
        second.diskInstant(true);
        second.finishWrites();
        cluster.runUntil(second::isLeader);
    }

    @Test
    void aReplicaThatStopsCatchingUpSlowsTheGroupOnlyForAShortTime() {
        fallBehind();
        second.finishWrite();
        commitUpTo(4);
        second.finishWrite();
        long before = first.commit();
        for (int i = 0; i < 50; i++) {
            commitUpTo(4);
        }
        assertThat(first.commit() - before).as("in half an election timeout").isBetween(1L, 4L);
        cluster.run(3 * timeoutNanos);
        before = first.commit();
        commitUpTo(4);
        assertThat(first.commit()).isEqualTo(before + 4);
    }

    /** Commits some entries while the disk of the second replica hangs. */
    private void fallBehind() {
        second.diskInstant(false);
        first.propose("a");
        cluster.runUntil(() -> first.appliedPayloads().contains("a"));
        for (int i = 0; i < 5; i++) {
            commitUpTo(4);
        }
        cluster.run(timeoutNanos / 4);
    }

    /** Runs a client with one command in flight for a hundredth of the election timeout. */
    private void commitUpTo(int commands) {
        cluster.settle();
        for (int i = 0; i < commands && first.commit() == first.log().lastIndex(); i++) {
            first.propose("load");
            cluster.settle();
        }
        cluster.run(timeoutNanos / 100);
    }

    @Test
    void aWitnessIsReplaced() {
        first.propose("a");
        PeerId n4 = cluster.add(4).id();
        first.changeMembership(now -> now.without(witness.id()).withWitness(n4, ""));
        cluster.runUntil(() -> first.progress().membership().change().isEmpty()
                && first.progress().membership().isWitness(n4));
        cluster.run(timeoutNanos);
        assertThat(cluster.n(4).role()).isEqualTo(Role.WITNESS);
        assertThat(witness.role()).isEqualTo(Role.LEARNER);
        assertHasNoCommands(cluster.n(4));
        assertHasNoCommands(witness);
        second.crash(0);
        first.propose("b");
        cluster.runUntil(() -> first.appliedPayloads().contains("b"));
    }

    @Test
    void aWitnessDoesNotBecomeAnotherKindOfMember() {
        first.changeMembership(now -> now.withVoter(witness.id(), ""));
        second.input(_ -> {});
        cluster.run(timeoutNanos);
        assertThat(first.progress().membership().isWitness(witness.id())).isTrue();
    }
}
