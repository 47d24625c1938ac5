// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.repair;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests replicas that replace damaged snapshots and entries, or their log because the storage asks for it. */
class ReplicaRepairTest extends ReplicaTest {
    private SimulatedDisk disk(PeerId peer) {
        return node(peer).disk();
    }

    private long last(PeerId peer) {
        return disk(peer).durable(GROUP).lastIndex();
    }

    private void write(PeerId peer, int entries) {
        for (int i = 0; i < entries; i++) {
            propose(peer, "at " + simulation.now());
        }
        run(100);
    }

    private String problem(PeerId peer) {
        return replica(peer).health().problem().orElse("");
    }

    private void awaitRepair(PeerId peer) {
        runUntil(() ->
                !disk(peer).hasRepairableDamage() && replica(peer).damage().isEmpty());
    }

    /** Restarts the member with this damage. */
    private void restart(PeerId peer, Consumer<SimulatedDisk> damage) {
        node(peer).kill();
        damage.accept(disk(peer));
        restart(peer);
    }

    private void restartWithDamagedEntry(PeerId peer, long index) {
        restart(peer, disk -> disk.damageEntryRepairably(GROUP, index));
    }

    /** Starts a group, and returns a follower whose snapshot has replaced the beginning of its log. */
    private PeerId followerWithSnapshot() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        write(leader, 10);
        checkpoint(follower);
        write(leader, 5);
        return follower;
    }

    private void assertHeals(PeerId peer) {
        awaitRepair(peer);
        propose(peer, "after the repair");
        assertAllAgree();
        assertThat(replica(peer).health().isReady()).isTrue();
    }

    private void isolate(PeerId peer) {
        others(peer).forEach(other -> simulation.network().cut(other, peer));
    }

    @Test
    void theWholeLogIsReplacedOnceWhenTheStorageAsks() {
        List<SnapshotMeta> taken = new ArrayList<>();
        options.sleepAfter(Duration.ofSeconds(2));
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).listener(_ -> new ReplicaListener() {
            @Override
            public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
                taken.add(snapshot);
            }
        });
        cluster.start();
        write(cluster.awaitLeader(SOON), 20);
        run(10_000);
        long epoch = cluster.status(cluster.peer(1)).epoch();

        for (int i = 0; i < 50; i++) {
            cluster.peers().forEach(peer -> disk(peer).askForSnapshot(GROUP));
            run(i % 5);
        }

        assertThat(taken).hasSize(3);
        for (PeerId peer : cluster.peers()) {
            assertThat(log(peer).floor().index())
                    .isGreaterThan(20)
                    .isEqualTo(cluster.status(peer).appliedIndex());
            assertThat(cluster.status(peer).epoch()).isEqualTo(epoch);
        }
    }

    @Test
    void trailingEntriesGoWithoutANewSnapshotWhenTheStorageAsks() {
        PeerId only = start(1);
        write(only, 10);
        long index = checkpoint(only).index();
        assertThat(log(only).floor().index()).isZero();

        disk(only).askForSnapshot(GROUP);
        run(1);

        assertThat(log(only).floor().index()).isEqualTo(index);
    }

    @Test
    void aRunningReplicaReplacesDamageWithItsOwnStateAndGoesOnLeading() {
        PeerId leader = start(3);
        long epoch = cluster.status(leader).epoch();
        write(leader, 10);
        checkpoint(leader);
        List<Consumer<SimulatedDisk>> damages = List.of(
                disk -> disk.damageEntryRepairably(GROUP, last(leader)),
                disk -> disk.damageSnapshot(GROUP),
                disk -> disk.damageSnapshotDescription(GROUP));
        for (Consumer<SimulatedDisk> damage : damages) {
            damage.accept(disk(leader));
            disk(leader).findDamage();
            assertThat(replica(leader).damage()).get().asString().contains("checksum");
            assertThat(replica(leader).health().isReady()).isTrue();
            awaitRepair(leader);
        }
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
        restart(leader, _ -> {});
        assertHeals(leader);
    }

    @Test
    void aPeerThatNeedsADamagedEntryGetsASnapshot() {
        options.cacheBytes(1);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        write(leader, 3);
        cluster.crash(behind);
        write(leader, 10);
        others(behind).forEach(peer -> disk(peer).damageEntryRepairably(GROUP, last(behind) + 3));
        cluster.crash(others(leader, behind).getFirst());

        restart(behind);

        runUntil(() -> texts(behind).size() == 13);
        assertThat(cluster.status(behind).snapshotIndex()).isPositive();
        restart(others(leader, behind).getFirst());
        assertHeals(others(leader, behind).getFirst());
        assertHeals(leader);
    }

    @Test
    void aRunningReplicaFetchesADamagedEntryThatItHasNotApplied() {
        options.cacheBytes(1);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        write(leader, 10);
        run(1_000);
        isolate(follower);
        restart(follower, _ -> {});
        disk(follower).damageEntryRepairably(GROUP, last(follower));
        int incarnations = node(follower).incarnations();
        write(leader, 1);
        simulation.network().heal();

        assertHeals(follower);
        assertThat(node(follower).incarnations()).isEqualTo(incarnations);
    }

    @Test
    @Tag("slow")
    void aReplicaStartsWithEachKindOfDamageAndFetchesWhatItLacks() {
        List<Consumer<SimulatedDisk>> damages = List.of(
                disk -> disk.damageSnapshot(GROUP),
                disk -> disk.damageSnapshotDescription(GROUP),
                disk -> disk.deleteSnapshots(GROUP),
                disk -> disk.damageEntryRepairablyAt(0),
                disk -> disk.damageEntryRepairablyAt(1),
                disk -> {
                    disk.damageSnapshot(GROUP);
                    disk.damageEntryRepairablyAt(0.5);
                });
        for (Consumer<SimulatedDisk> damage : damages) {
            PeerId follower = followerWithSnapshot();
            restart(follower, damage);
            assertThat(problem(follower)).startsWith("repairs damaged data");
            assertHeals(follower);
            assertThat(texts(follower)).hasSize(16);
        }
    }

    @Test
    void aReplicaUnderRepairNeitherVotesNorAnswersAndSaysWhy() {
        PeerId damaged = followerWithSnapshot();
        cluster.crash(others(damaged).getFirst());
        node(damaged).kill();
        run(100);
        List<Bytes> ofEngine = new ArrayList<>();
        simulation.network().filter((from, _, _, frame) -> {
            if (from.equals(damaged) && ENGINE.isOf(frame)) {
                ofEngine.add(frame);
            }
            return SNAPSHOT_CHUNK.isOf(frame) ? Verdict.DROP : Verdict.DELIVER;
        });
        restart(damaged, disk -> disk.damageSnapshot(GROUP));

        List<CompletableFuture<Bytes>> calls =
                List.of(send(damaged, "lost"), ask(damaged), cluster.query(damaged, Bytes.EMPTY, ReadMode.LOCAL));

        calls.forEach(call -> assertThat(failureOf(call)).isInstanceOf(ConsensusException.class));
        assertThat(ofEngine).isEmpty();
        assertThat(cluster.leader()).isEmpty();
        assertThat(replica(damaged).health().isLive()).isTrue();
        assertThat(problem(damaged)).contains("checksum of the snapshot", "asks [", "for a snapshot up to entry");
        simulation.network().unfilter();
        assertThat(propose(damaged, "two of three")).isEqualTo(16);
    }

    @Test
    void aDamagedAndARestartedReplicaBecomeAQuorumWithoutALeader() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId damaged = others(leader).get(0);
        PeerId healthy = others(leader).get(1);
        write(leader, 10);
        checkpoint(damaged);
        run(100);
        cluster.nodes().forEach(node -> node.kill());

        restart(healthy);
        restart(damaged, disk -> disk.damageSnapshotDescription(GROUP));

        assertThat(propose(damaged, "two of three")).isEqualTo(11);
    }

    @Test
    void intactEntriesAfterTheSnapshotStay() {
        repairAndCrash(-1);
    }

    @Tag("long")
    @Test
    void intactEntriesAfterTheSnapshotSurviveACrashAtEachStep() {
        int effects = 0;
        while (repairAndCrash(effects)) {
            effects++;
        }
        assertThat(effects).isGreaterThan(5);
    }

    /**
     * Repairs a replica that alone has the last commands of a lost leader. Returns whether its power failed before the
     * end of the repair.
     */
    private boolean repairAndCrash(int afterEffects) {
        PeerId leader = start(3, afterEffects);
        PeerId damaged = others(leader).get(0);
        PeerId behind = others(leader).get(1);
        write(leader, 5);
        long broken = last(damaged) - 2;
        isolate(behind);
        write(leader, 3);
        cluster.crash(leader);
        simulation.network().heal();
        restartWithDamagedEntry(damaged, broken);

        node(damaged).crashAfterEffects(afterEffects);
        runUntil(() -> !node(damaged).isUp() || replica(damaged).damage().isEmpty());
        boolean hasCrashed = !node(damaged).isUp();
        cluster.crash(damaged);
        restart(damaged);

        assertThat(propose(behind, "new")).as("%s effects", afterEffects).isEqualTo(9);
        assertThat(cluster.halted()).isEmpty();
        return hasCrashed;
    }

    /** Leaves entries that no other replica has in the log of the leader, which is then cut off. Returns the first index. */
    private long appendAlone(PeerId leader) {
        cluster.peers().forEach(peer -> write(peer, 1));
        long first = last(leader) + 1;
        isolate(leader);
        for (int i = 0; i < 2; i++) {
            var _ = send(leader, "never committed");
            run(20);
        }
        assertThat(last(leader)).isEqualTo(first + 1);
        return first;
    }

    /** Lets the others commit another entry at this index, and replace their logs by a snapshot that ends there. */
    private void replaceElsewhere(PeerId old, long index) {
        runUntil(() -> cluster.leader().filter(peer -> !peer.equals(old)).isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        run(1_000);
        if (cluster.status(leader).appliedIndex() < index) {
            propose(leader, "elsewhere");
            run(20);
        }
        // The snapshots must begin before the leader logs a seal for that command.
        others(old).stream()
                .map(cluster::checkpoint)
                .toList()
                .forEach(snapshot ->
                        assertThat(cluster.await(snapshot, SOON).index()).isEqualTo(index));
        run(100);
    }

    @Test
    void aMemberDoesNotCommitItsOwnEntryAtAnIndexThatADamagedPeerKnowsToBeCommitted() {
        options.trailingEntries(0);
        PeerId old = start(3);
        replaceElsewhere(old, appendAlone(old));
        run(5_000);
        PeerId damaged = others(old).getFirst();
        others(old).forEach(peer -> node(peer).kill());
        simulation.network().heal();

        restart(damaged, disk -> disk.damageSnapshot(GROUP));
        run(5_000);

        assertThat(texts(old)).hasSize(3);
        assertThat(problem(damaged)).contains("waits until");
    }

    /** For a planted bug, whose scenario runs without JUnit. */
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void noOtherVoteIsChosenInMultiPaxos() {
        protocol = Protocol.PAXOS;
        aMemberDoesNotCommitItsOwnEntryAtAnIndexThatADamagedPeerKnowsToBeCommitted();
    }

    /** For a planted bug, whose scenario runs without JUnit. */
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void laterVotesStayInMultiPaxos() {
        protocol = Protocol.PAXOS;
        entriesThatDoNotFollowTheSnapshotAreNeverApplied();
    }

    @Test
    void entriesThatDoNotFollowTheSnapshotAreNeverApplied() {
        PeerId old = start(3);
        long first = appendAlone(old);
        replaceElsewhere(old, first);
        node(old).kill();
        simulation.network().heal();
        // Only the snapshot may reach the old leader.
        simulation
                .network()
                .filter((_, to, _, frame) -> to.equals(old) && ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);

        restartWithDamagedEntry(old, first - 1);
        // The power fails when only the snapshot is durable.
        runUntil(() -> snapshots(old).latest().isPresent());
        cluster.crash(old);
        restart(old);
        awaitRepair(old);

        assertThat(log(old).floor().index()).isEqualTo(first);
        // In Multi-Paxos, the last entry is a vote.
        assertThat(last(old)).isEqualTo(protocol == Protocol.RAFT ? first : first + 1);
        simulation.network().unfilter();
        assertHeals(old);
        assertThat(texts(old)).doesNotContain("never committed");
    }

    /** The epoch of the damaged entry cannot show whether the next one follows the snapshot. */
    @Test
    void aSnapshotThatEndsAtTheDamagedEntryIsNotEnough() {
        PeerId leader = start(3);
        PeerId damaged = others(leader).getFirst();
        write(leader, 5);
        long index = checkpoint(damaged).index();
        others(damaged).forEach(this::checkpoint);
        write(leader, 2);

        restartWithDamagedEntry(damaged, index);
        awaitRepair(damaged);

        assertThat(log(damaged).floor().index()).isGreaterThan(index);
        assertHeals(damaged);
    }

    @Test
    void aDamagedEntryThatIsNotCommittedWaitsUntilTheOthersHaveReplacedIt() {
        PeerId old = start(3);
        long last = appendAlone(old) + 1;
        PeerId down = others(old).getFirst();
        cluster.crash(down);
        node(old).kill();
        simulation.network().heal();

        restartWithDamagedEntry(old, last);
        run(15_000);

        assertThat(problem(old)).contains("waits until another member knows that entry " + last + " is committed");
        assertThat(cluster.leader()).isEmpty();
        restart(down);
        assertHeals(old);
        assertThat(texts(old)).hasSize(4);
    }

    @Test
    void aSleepingGroupRepairsItsWitnessAndItsFullMembers() {
        options.trailingEntries(0).sleepAfter(Duration.ofSeconds(2));
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).start();
        for (PeerId peer : cluster.peers()) {
            write(cluster.awaitLeader(SOON), 5);
            run(1_000);
            checkpoint(peer);
            run(10_000);
            restart(peer, disk -> disk.damageSnapshot(GROUP));
            awaitRepair(peer);
        }
        cluster.crash(cluster.peer(1));
        assertThat(propose(cluster.peer(2), "with the witness")).isEqualTo(16);
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aWitnessGivesNoSnapshotToAFullMember() {
        options.trailingEntries(0);
        prepare(3, 1);
        PeerId damaged = cluster.peer(1);
        cluster.witnesses(cluster.peer(3)).start();
        write(cluster.awaitLeader(SOON), 5);
        checkpoint(damaged);
        write(damaged, 2);
        run(1_000);
        checkpoint(cluster.peer(3));
        cluster.crash(cluster.peer(2));
        // A replica that cannot read its members may take the witness for a full member.
        simulation.network().filter((_, to, _, frame) -> {
            if (SNAPSHOT_REQUEST.isOf(frame) && to.equals(cluster.peer(2))) {
                node(damaged).transport().send(GROUP, cluster.peer(3), Frame.of(frame));
            }
            return Verdict.DELIVER;
        });

        restart(damaged, disk -> disk.damageSnapshot(GROUP));
        run(10_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(problem(damaged)).contains("asks [n2]");
        simulation.network().unfilter();
        restart(cluster.peer(2));
        assertThat(propose(damaged, "new")).isEqualTo(8);
    }

    @Test
    void anotherGroupWithTheSameNamesGivesNoSnapshot() {
        PeerId damaged = followerWithSnapshot();
        node(damaged).kill();
        cluster.formWithout(damaged);
        others(damaged).forEach(cluster::crash);
        others(damaged).forEach(cluster::loseDisk);
        write(cluster.awaitLeader(SOON), 30);
        others(damaged).forEach(this::checkpoint);

        restart(damaged, disk -> disk.damageSnapshot(GROUP));
        run(10_000);

        assertThat(problem(damaged)).startsWith("repairs damaged data");
        assertThat(texts(damaged)).isEmpty();
    }

    @Test
    void aReplicaThatHasLostItsMembersFindsThoseThatWereAddedLater() {
        options.trailingEntries(0);
        prepare(3, 1);
        PeerId founder = cluster.peer(1);
        cluster.voters(_ -> List.of(founder)).joining(others(founder)).start();
        write(founder, 3);
        cluster.await(
                cluster.changeMembership(
                        founder, now -> now.withVoter(cluster.peer(2), "").withVoter(cluster.peer(3), "")),
                SOON);
        write(founder, 3);
        checkpoint(founder);
        run(100);

        restart(founder, disk -> disk.damageSnapshotDescription(GROUP));

        assertHeals(founder);
    }

    @Test
    void theOtherGroupsOfTheNodeRunDuringARepair() {
        prepare(3, 1);
        SimulatedCluster<HookedMachine> other = cluster.furtherGroup("other", engine(), this::machine);
        cluster.start();
        PeerId damaged = cluster.peer(1);
        write(cluster.awaitLeader(SOON), 5);
        simulation.network().filter((_, _, _, frame) -> SNAPSHOT_CHUNK.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);

        restartWithDamagedEntry(damaged, 3);

        assertThat(other.await(other.propose(damaged, Bytes.ofUtf8("a")), SOON).toLong())
                .isEqualTo(1);
        assertThat(problem(damaged)).startsWith("repairs damaged data");
    }

    @Test
    void theOnlyReplicaWithDataDoesNotStartWithoutWhatItNeeds() {
        List<Consumer<SimulatedDisk>> damages =
                List.of(disk -> disk.damageSnapshot(GROUP), disk -> disk.damageEntryRepairablyAt(0));
        for (Consumer<SimulatedDisk> damage : damages) {
            options.trailingEntries(0);
            prepare(2, 1);
            PeerId only = cluster.peer(1);
            cluster.witnesses(cluster.peer(2)).start();
            write(cluster.awaitLeader(SOON), 5);
            checkpoint(only);
            write(only, 5);

            restart(only, damage);
            runUntil(() -> cluster.isHalted(only));

            assertThat(cluster.replica(only)).isEmpty();
            assertThat(cluster.halted().get(only))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("no other member can replace it", "checksum");
        }
    }

    @Test
    void theOnlyReplicaStartsIfItsSnapshotOrItsLogHasAllThatIsDamaged() {
        List<Consumer<SimulatedDisk>> damages =
                List.of(disk -> disk.damageSnapshot(GROUP), disk -> disk.damageEntryRepairably(GROUP, 3));
        for (Consumer<SimulatedDisk> damage : damages) {
            PeerId only = start(1);
            write(only, 5);
            checkpoint(only);
            write(only, 5);

            restart(only, damage);

            assertHeals(only);
            assertThat(texts(only)).hasSize(11);
        }
    }

    @Test
    void theOnlyReplicaHaltsAtADamagedEntryThatItHasNotApplied() {
        PeerId only = start(1);
        write(only, 5);
        restart(only, _ -> {});
        disk(only).damageEntryRepairably(GROUP, last(only));
        run(5_000);

        assertThat(cluster.halted().get(only)).isInstanceOf(UncheckedIOException.class);
    }
}
