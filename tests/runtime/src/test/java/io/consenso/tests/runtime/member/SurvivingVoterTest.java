// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests {@code replaceLostStorage} where no leader can remove the voter. */
class SurvivingVoterTest extends HistoryTest {
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");

    private Optional<EngineFactory<?>> fixed = Optional.empty();

    @Override
    public EngineFactory<?> engine() {
        return fixed.orElse(super.engine());
    }

    @Test
    void eachOfTwoVotersReturnsAgainAndAgainWithoutASnapshot() {
        PeerId leader = start(2);
        long count = propose(leader, "a");

        for (PeerId lost : List.of(N1, N2, N2, N1)) {
            cluster.replaceDisk(lost);
            awaitReturn(lost);
            assertThat(propose(lost, "next")).isEqualTo(++count);
            run(30_000);
        }

        assertAllAgree();
        assertThat(hooks(N1).snapshots + hooks(N2).snapshots).isZero();
    }

    @Test
    void aRemoteClientContinuesInTheSameHistory() {
        PeerId lost = start(2);
        cluster.await(submit(OLD, "a"), SOON);
        GroupIdentity before = identity(lost);

        cluster.replaceDisk(lost);
        CompletableFuture<Bytes> waiting = submit(OLD, "b");

        assertThat(cluster.await(waiting, SOON).toLong()).isEqualTo(2);
        awaitReturn(lost);
        assertThat(identity(lost)).isEqualTo(before);
    }

    @Test
    void theSurvivorCrashesAtEachStep() {
        for (int effects = 0; effects < 120; effects += Seeds.stride()) {
            PeerId leader = start(2, effects);
            PeerId lost = effects % 2 == 0 ? leader : others(leader).get(0);
            PeerId survivor = others(lost).get(0);
            proposeMany(leader, 5, "a");
            cluster.replaceDisk(lost);
            node(survivor).crashAfterEffects(effects);
            run(10_000);
            node(survivor).crash();
            restart(survivor);

            awaitReturn(lost);

            assertThat(propose(lost, "b")).isEqualTo(6);
        }
    }

    @Test
    void theNewDiskIsLostAtEachStep() {
        for (int effects = 0; effects < 60; effects += Seeds.stride()) {
            propose(start(2, effects), "a");
            cluster.replaceDisk(N2);
            run(1);
            node(N2).crashAfterEffects(effects);
            run(10_000);
            boolean isRemoved = !cluster.status(N1).membership().contains(N2);

            cluster.replaceDisk(N2);

            if (isRemoved) {
                // The place was on the lost disk.
                cluster.await(cluster.changeMembership(cluster.awaitLeader(SOON), now -> now.withVoter(N2, "")), SOON);
            }
            awaitReturn(N2);
            assertThat(propose(N2, "b")).isEqualTo(2);
        }
    }

    /** The second disk is lost before the first new one has the commands, or a moment later. */
    @Test
    void aNewDiskNeverContinuesWithoutTheCommands() {
        for (int effects = 0; effects < 150; effects += 2 * Seeds.stride()) {
            proposeMany(start(2, effects), 5, "a");
            cluster.replaceDisk(N2);
            runUntil(() -> !cluster.status(N1).membership().contains(N2));
            node(N1).crashAfterEffects(effects);
            run(5_000);

            cluster.replaceDisk(N1);
            run(20_000);

            cluster.leader()
                    .ifPresent(leader -> assertThat(propose(leader, "b")).isEqualTo(6));
            assertThat(cluster.halted()).isEmpty();
        }
    }

    @Test
    void anEmptyDirectoryWithoutTheOptionIsNotReplaced() {
        propose(start(2), "a");
        SimulatedDisk.Image right = stop(N2);

        cluster.loseDisk(N2);
        run(30_000);

        assertThat(cluster.leader()).isEmpty();
        startWith(N2, right);
        assertThat(propose(cluster.awaitLeader(SOON), "b")).isEqualTo(2);
    }

    @Test
    void theFormerDiskDecidesNothingAndSaysWhy() {
        PeerId lost = start(2);
        propose(lost, "a");
        SimulatedDisk.Image former = stop(lost);
        cluster.replaceDisk(lost);
        awaitReturn(lost);
        propose(lost, "b");
        SimulatedDisk.Image current = stop(lost);

        startWith(lost, former);
        run(20_000);

        assertThat(replica(lost).health().isReady()).isFalse();
        assertThat(problemOf(lost)).contains("a wrong directory");
        assertThat(cluster.leader()).isEmpty();
        startWith(lost, current);
        awaitReturn(lost);
        assertThat(propose(lost, "c")).isEqualTo(3);
    }

    @Test
    void aReplacedDiskThatReturnsToAGrownGroupDoesNotContinueAlone() {
        startTwoOf(5);
        propose(N1, "a");
        SimulatedDisk.Image former = stop(N1);
        cluster.replaceDisk(N1);
        awaitReturn(N1);
        cluster.await(cluster.changeMembership(leader(), SurvivingVoterTest::withThreeMore), SOON);
        cluster.await(cluster.transferLeadership(leader(), N3), SOON);
        propose(N3, "b");
        simulation
                .network()
                .cutWhere((from, to) -> !from.equals(N1) && !to.equals(N1) && (from.equals(N2) || to.equals(N2)));

        cluster.replaceDisk(N2);
        startWith(N1, former);
        run(30_000);

        assertThat(cluster.status(N1).leader()).isEmpty();
        assertThat(propose(N3, "c")).isEqualTo(3);
    }

    /** The survivor stops at each step of a change, which the others may complete without it. */
    @Test
    void aSurvivorThatHasMissedTheEndOfAChangeDoesNotContinueAlone() {
        int completed = 0;
        for (int effects = 59; effects >= 0; effects -= Seeds.stride()) {
            PeerId leader = startTwoOf(5);
            PeerId survivor = leader.equals(N1) ? N2 : N1;
            propose(leader, "a");
            node(survivor).crashAfterEffects(effects);
            var change =
                    cluster.changeMembership(leader, now -> withThreeMore(now).without(survivor));
            run(3_000);
            if (!change.isDone() || change.isCompletedExceptionally()) {
                continue;
            }
            completed++;
            node(survivor).crash();
            simulation.network().partition(List.of(N1, N2));

            cluster.replaceDisk(leader);
            restart(survivor);
            run(15_000);

            assertThat(cluster.status(survivor).leader()).isEmpty();
            assertThat(cluster.status(leader).leader()).isEmpty();
        }
        assertThat(completed).isPositive();
    }

    @Test
    void aSurvivorThatIsNoFounderAddsTheVoterAgain() {
        PeerId leader = startTwoOf(3);
        propose(leader, "a");
        cluster.await(
                cluster.changeMembership(leader, now -> now.withVoter(N3, "").without(N2)), SOON);
        cluster.crash(N2);
        run(5_000);

        cluster.replaceDisk(N1);

        awaitReturn(N1);
        assertThat(propose(N1, "b")).isEqualTo(2);
    }

    @Test
    void aSurvivorThatIsNoFounderCrashesAtEachStep() {
        for (int effects = 0; effects < 40; effects += 2) {
            growFromOneToTwo();
            cluster.joining(List.of(N1, N2)).replaceDisk(N1);
            node(N2).crashAfterEffects(effects);
            run(10_000);
            node(N2).crash();
            restart(N2);

            awaitReturn(N1);

            assertThat(propose(N1, "b")).isEqualTo(2);
        }
    }

    @Test
    void theFounderOfARestoredGroupOfTwoNamesARemedyThatNeedsNoLeader() {
        form();
        cluster.peers().forEach(cluster::crash);
        restoreOn(N1);
        cluster.joinWithEmptyDisk(N2);
        cluster.await(cluster.changeMembership(leader(), now -> now.withVoter(N2, "")), SOON);
        run(2_000);

        cluster.replaceDisk(N1);
        run(30_000);

        assertThat(problemOf(N1)).contains("empty directory, and with join as well");
        cluster.joining(List.of(N1, N2)).replaceDisk(N1);
        awaitReturn(N1);
        assertThat(propose(N1, "b")).isEqualTo(2);
    }

    @Test
    void theOnlyFounderWaitsForASurvivorThatIsDown() {
        growFromOneToTwo();
        cluster.crash(N2);

        cluster.replaceDisk(N1);
        run(30_000);

        assertThat(cluster.leader()).isEmpty();
        assertThat(problemOf(N1)).contains("[n2] may have the data");
        restart(N2);
        awaitReturn(N1);
        assertThat(propose(N1, "b")).isEqualTo(2);
    }

    @Test
    void aGroupWithALearnerWaitsAndNamesTheRemedy() {
        PeerId leader = startTwoOf(3);
        cluster.await(cluster.changeMembership(leader, now -> now.withLearner(N3, "")), SOON);

        cluster.replaceDisk(N2);
        run(5_000);

        assertThat(cluster.leader()).isEmpty();
        assertThat(problemOf(N1)).contains("cannot replace the lost storage of n2", "consenso recover");
    }

    @Test
    void aWitnessReturnsButDoesNotContinueAlone() {
        prepare(2, 1);
        propose(cluster.witnesses(N2).start().awaitLeader(SOON), "a");
        cluster.replaceDisk(N2);
        awaitReturn(N2);
        assertThat(cluster.status(N1).membership().witnesses()).containsExactly(N2);

        cluster.replaceDisk(N1);
        run(5_000);

        assertThat(cluster.leader()).isEmpty();
        assertThat(adviceOf(N2)).contains("is a witness", "restore a backup");
    }

    @Test
    void fixedQuorumsOfBothVotersAllowIt() {
        prepare(2, 1, quorums(2, 2));
        PeerId lost = cluster.start().awaitLeader(SOON);
        propose(lost, "a");

        cluster.replaceDisk(lost);

        awaitReturn(lost);
        assertThat(propose(lost, "b")).isEqualTo(2);
    }

    /** With a write quorum of one, the lost disk may have the only copy. With an election quorum of one, it may lead. */
    @Test
    void otherFixedQuorumsThatNeedAllVotersWaitAndNameTheRemedy() {
        for (int[] sizes : new int[][] {{2, 2, 1}, {2, 1, 2}, {3, 3, 1}, {3, 2, 3}}) {
            prepare(sizes[0], 1, quorums(sizes[1], sizes[2]));
            PeerId lost = cluster.start().awaitLeader(SOON);
            PeerId survivor = others(lost).get(0);
            propose(lost, "a");

            cluster.replaceDisk(lost);
            run(10_000);

            assertThat(cluster.status(survivor).membership().index()).isZero();
            assertThat(adviceOf(survivor)).contains("SurvivingReplica");
        }
    }

    @Test
    void aLeaderWhoseElectionQuorumNeedsAllVotersNamesAChangeThatWorks() {
        prepare(4, 1, quorums(3, 2));
        cluster.voters(peer -> others(N4)).joining(List.of(N4)).start();
        PeerId leader = leader();
        PeerId lost = others(leader, N4).get(0);
        propose(leader, "a");

        cluster.replaceDisk(lost);
        run(5_000);

        assertThat(adviceOf(leader)).contains("a voter with another name");
        cluster.await(
                cluster.changeMembership(leader, now -> now.withVoter(N4, "").without(lost)), SOON);
        assertThat(propose(N4, "b")).isEqualTo(2);
    }

    @Test
    void theRemedyKeepsTheFixedQuorums() {
        fixed = Optional.of(quorums(2, 3));
        propose(start(3), "a");
        cluster.peers().forEach(cluster::crash);

        recover(N1);
        cluster.joinWithEmptyDisk(N2);
        cluster.joinWithEmptyDisk(N3);

        cluster.await(
                cluster.changeMembership(leader(), now -> now.withVoter(N2, "").withVoter(N3, "")), SOON);
        assertThat(propose(N3, "b")).isEqualTo(2);
        cluster.crash(N2);
        assertThat(failureOf(send(N1, "needs all three"))).isInstanceOf(ConsensusException.class);
    }

    @Test
    void noAcknowledgedCommandIsLostUnderFaults() {
        for (long seed = 1; seed <= Seeds.share(30); seed++) {
            options.snapshotEvery(seed % 2 == 0 ? 8 : 10_000, 1 << 20, Duration.ofHours(1))
                    .trailingEntries(2);
            prepare(2, seed, seed % 3 == 0 ? withLeases() : engine());
            cluster.start().awaitLeader(SOON);
            RandomGenerator random = simulation.random("faults");
            List<String> acknowledged = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                PeerId lost = random.nextBoolean() ? N1 : N2;
                simulation
                        .network()
                        .options(LinkOptions.reliable()
                                .withLoss(0.05)
                                .withDuplication(0.05)
                                .withInOrder(false)
                                .withReplay(0.05, Duration.ofSeconds(30)));
                disturb(random, 10, acknowledged);
                cluster.replaceDisk(lost);
                disturb(random, random.nextInt(150), acknowledged);

                simulation.network().heal();
                simulation.network().options(LinkOptions.reliable());
                for (PeerId peer : cluster.peers()) {
                    if (node(peer).isUp()) {
                        node(peer).crashAfterEffects(-1);
                    } else {
                        restart(peer);
                    }
                }
                run(20_000);
                awaitReturn(lost);
                assertAllAgree();
                assertThat(texts(lost))
                        .as("seed %s", seed)
                        .doesNotHaveDuplicates()
                        .containsAll(acknowledged);
            }
        }
    }

    /** Submits commands and queries to both voters, while they crash and their link fails. */
    private void disturb(RandomGenerator random, int steps, List<String> acknowledged) {
        for (int step = 0; step < steps; step++) {
            PeerId peer = random.nextBoolean() ? N1 : N2;
            if (!node(peer).isUp()) {
                restart(peer);
            } else if (cluster.replica(peer).isPresent()) {
                String command = "c" + simulation.now();
                var unused = send(peer, command).thenRun(() -> acknowledged.add(command));
                int known = acknowledged.size();
                CompletableFuture<Bytes> answer = cluster.query(peer, Bytes.EMPTY, ReadMode.LEASE);
                var unusedCheck = answer.thenAccept(count -> {
                    if (count.toLong() < known) {
                        acknowledged.add("a stale answer after " + command);
                    }
                });
            }
            switch (random.nextInt(40)) {
                case 0 -> node(peer).crashAfterEffects(random.nextInt(20));
                case 1 -> simulation.network().cutOneWay(peer, others(peer).get(0));
                case 2, 3, 4, 5 -> simulation.network().heal();
                default -> {}
            }
            run(1 + random.nextInt(200));
        }
    }

    private EngineFactory<?> withLeases() {
        return protocol == Protocol.RAFT
                ? Raft.engine(RaftOptions.builder().leaseReads(0.01).build())
                : Paxos.engine(PaxosOptions.builder().leaseReads(0.01).build());
    }

    private static EngineFactory<?> quorums(int election, int write) {
        return Paxos.engine(PaxosOptions.builder().quorums(election, write).build());
    }

    private static Membership withThreeMore(Membership members) {
        return members.withVoter(N3, "").withVoter(N4, "").withVoter(N5, "");
    }

    private void growFromOneToTwo() {
        prepare(2, 1);
        cluster.voters(peer -> List.of(N1)).joining(List.of(N2)).start();
        cluster.await(cluster.changeMembership(leader(), now -> now.withVoter(N2, "")), SOON);
        propose(N1, "a");
        run(2_000);
    }

    private PeerId startTwoOf(int size) {
        prepare(size, 1);
        cluster.voters(peer -> List.of(N1, N2)).joining(others(N1, N2)).start();
        return leader();
    }

    /** Does not wait for the processes that are no members. */
    private PeerId leader() {
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private SimulatedDisk.Image stop(PeerId peer) {
        node(peer).kill();
        return node(peer).disk().image();
    }

    private void startWith(PeerId peer, SimulatedDisk.Image disk) {
        node(peer).kill();
        node(peer).disk().rollBack(disk);
        cluster.forgetReplacement(peer);
        restart(peer);
    }

    private String problemOf(PeerId peer) {
        return replica(peer).health().problem().orElseThrow();
    }

    private String adviceOf(PeerId peer) {
        return replica(peer).advice().orElseThrow();
    }

    private void awaitReturn(PeerId peer) {
        run(1);
        runUntil(() -> cluster.replica(peer).isPresent()
                && replica(peer).health().isReady()
                && cluster.status(peer).membership().isVoter(peer)
                && cluster.status(peer).membership().change().isEmpty());
        assertThat(cluster.halted()).isEmpty();
    }
}
