// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.engine.MembershipCodec;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.spi.StorageFullException;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.ProcessCrashed;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that one replica continues a group whose majority is lost. */
class SurvivingReplicaTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");

    /** What the probe of the transport finds. */
    private final Map<PeerId, String> listening = new HashMap<>();

    private boolean isFull;

    private interface Action {
        SurvivingReplica.Report run(SurvivingReplica survivor) throws IOException;
    }

    /** Starts n1, n2 and n3, runs commands, and stops all of them. */
    private void stopAfterCommands(int size, long seed) {
        prepare(size, seed);
        List<PeerId> founders = List.of(N1, N2, N3);
        cluster.voters(_ -> founders).joining(cluster.peers().subList(3, size)).start();
        runUntil(() -> cluster.leader().isPresent());
        proposeMany(cluster.leader().orElseThrow(), 20, "before");
        runUntil(() -> founders.stream().allMatch(peer -> texts(peer).size() == 20));
        run(100);
        cluster.peers().forEach(cluster::crash);
    }

    /** Runs the tool in a process of this node, which is down before and afterwards. */
    private CompletableFuture<SurvivingReplica.Report> runTool(PeerId peer, int effectsUntilCrash, Action action) {
        SimulatedNode node = node(peer);
        node.program(_ -> {});
        node.restart();
        node.crashAfterEffects(effectsUntilCrash);
        CompletableFuture<SurvivingReplica.Report> result = node.call(() -> {
            try (Node opened = Node.start(probing(node.transport()), _ -> limited(node.storage()), node.host())) {
                return CompletableFuture.completedFuture(action.run(new SurvivingReplica(opened, GROUP, engine())));
            } catch (IOException | IllegalStateException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        assertThat(simulation.runUntil(result::isDone, Duration.ofMinutes(1))).isTrue();
        node.crash();
        cluster.programReplica(peer);
        return result;
    }

    private Storage limited(Storage storage) {
        return new ForwardingStorage(storage) {
            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                if (isFull) {
                    throw new StorageFullException("no space");
                }
                super.write(batches);
            }
        };
    }

    private Transport probing(Transport transport) {
        return new ForwardingTransport(transport) {
            @Override
            public Map<PeerId, String> probe(Set<PeerId> peers, Duration timeout) {
                return listening;
            }
        };
    }

    private void assertRefused(PeerId peer, String reason) {
        long last = node(peer).disk().lastIndex();
        assertThat(runTool(peer, -1, survivor -> survivor.continueAlone("alice")))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining(reason);
        assertThat(node(peer).disk().lastIndex()).isEqualTo(last);
    }

    private SurvivingReplica.Report runTool(PeerId peer, Action action) {
        return runTool(peer, -1, action).join();
    }

    private void continueAlone(PeerId peer) {
        runTool(peer, survivor -> survivor.continueAlone("alice"));
        restart(peer);
        runUntil(() -> cluster.status(peer).role() == Role.LEADER);
    }

    private Membership change(PeerId leader, UnaryOperator<Membership> change) {
        return cluster.await(cluster.changeMembership(leader, change), Duration.ofSeconds(60));
    }

    @Test
    void aFounderContinuesWithAllCommandsIfADiskIsLostBeforeTheLateOneHasJoined() {
        prepare(3, 1);
        cluster.formWithout(N3);
        others(N3).forEach(peer -> node(peer).start());
        proposeMany(cluster.awaitLeader(SOON), 5, "a");
        cluster.formWithout();
        cluster.loseDisk(N1);
        run(10_000);
        assertThat(replica(N1).health().problem().orElseThrow()).contains("consenso recover");
        others(N3).forEach(cluster::crash);

        continueAlone(N2);

        assertThat(propose(N2, "b")).isEqualTo(6);
    }

    @Test
    void theSurvivorKeepsItsEntriesAndAcceptsNewMembers() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            stopAfterCommands(5, seed);
            continueAlone(N3);
            propose(N3, "alone");
            assertThat(texts(N3)).hasSize(21);
            cluster.joinWithEmptyDisk(N1);
            restart(N4);
            change(N3, now -> now.withVoter(N1, "n1").withVoter(N4, "n4"));
            runUntil(() -> texts(N1).size() == 21 && texts(N4).equals(texts(N3)));
            cluster.crash(N3);
            propose(N4, "without the survivor");
            assertThat(cluster.halted()).isEmpty();
        }
    }

    @Test
    void theReportNamesWhatIsKeptAndWhatMayBeLost() {
        stopAfterCommands(3, 1);
        SurvivingReplica.Report report = runTool(N3, SurvivingReplica::check);
        assertThat(report.refusal()).isEmpty();
        assertThat(report.running()).isEmpty();
        assertThat(report.last().index()).isEqualTo(node(N3).disk().lastIndex());
        assertThat(report.toString())
                .contains("members now: [n1, n2, n3]; no other one answers", "members afterwards: [n3]")
                .contains("commands that were acknowledged after entry "
                        + report.last().index() + " are lost");
        restart(N3);
        run(5_000);
        assertThat(cluster.status(N3).leader()).as("a check changes nothing").isEmpty();
    }

    /** Here the operator was wrong: the other members were not lost, and continue the old group. */
    @Test
    @Tag("long")
    void formerMembersThatReturnDoNotMixWithTheNewGroup() {
        for (long seed = 1; seed <= 20; seed++) {
            stopAfterCommands(4, seed);
            restart(N1);
            restart(N2);
            runUntil(() -> cluster.leader().isPresent());
            proposeMany(N1, (int) seed, "old");
            cluster.crash(N1);
            cluster.crash(N2);
            continueAlone(N3);
            propose(N3, "new");
            restart(N1);
            restart(N2);
            run(10_000);
            proposeMany(N1, 3, "old again");
            propose(N3, "new again");
            restart(N4);
            change(N3, now -> now.withVoter(N4, "n4"));
            run(10_000);
            assertThat(texts(N3)).hasSize(22).endsWith("new", "new again");
            assertThat(texts(N4)).isEqualTo(texts(N3));
            assertThat(texts(N2)).hasSize(23 + (int) seed).doesNotContain("new");
            assertThat(cluster.halted()).isEmpty();
        }
    }

    @Test
    void aFormerMemberWithItsOldStorageCannotBeAdded() {
        stopAfterCommands(3, 1);
        continueAlone(N3);
        restart(N1);
        run(5_000);
        assertThat(failureOf(cluster.changeMembership(N3, now -> now.withVoter(N1, "n1"))))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
        propose(N3, "goes on");
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aGroupThatCanElectALeaderIsNotContinuedAlone() {
        stopAfterCommands(3, 1);
        restart(N1);
        run(3_000);
        assertThat(runTool(N3, SurvivingReplica::check).refusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains("[n1, n3] can elect a leader"));
        assertThat(runTool(N3, -1, survivor -> survivor.continueAlone("alice")))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("the group is not lost");
        restart(N3);
        propose(N3, "as usual");
    }

    @Test
    void aListenerThatIsNoReplicaPreventsTheRecovery() {
        stopAfterCommands(3, 1);
        listening.put(N1, "host:1");
        assertThat(runTool(N3, SurvivingReplica::check).running()).containsExactly(N1);
        assertRefused(N3, "something answers at the address of n1 (host:1)");
    }

    /** It may form a majority with members that the survivor cannot reach. */
    @Test
    void aSingleMemberThatAnswersPreventsTheRecovery() {
        start(5);
        run(1_000);
        others(N1).forEach(cluster::crash);
        assertRefused(N3, "something answers at the address of n1");
    }

    @Test
    void aMemberWithAnEmptyDiskPreventsTheRecovery() {
        stopAfterCommands(3, 1);
        cluster.joinWithEmptyDisk(N1);
        run(1_000);
        assertRefused(N3, "all replicas");
    }

    @Test
    void aReplicaWithADamagedSnapshotIsRefused() {
        proposeMany(start(3), 5, "a");
        run(100);
        checkpoint(N3);
        cluster.peers().forEach(cluster::crash);
        node(N3).disk().damageSnapshot(GROUP);
        assertRefused(N3, "cannot read the data of n3");
    }

    @Test
    void aReplicaWithADamagedEntryBeforeItsSnapshotIsRefused() {
        proposeMany(start(3), 5, "a");
        run(100);
        long index = checkpoint(N3).index();
        cluster.peers().forEach(cluster::crash);
        node(N3).disk().damageEntry(GROUP, index - 1);
        assertRefused(N3, "cannot read the data of n3");
    }

    /** Such a log opens, and neither the engine nor the search for members reads the entry. */
    @Test
    void aReplicaWithDamageThatOnlyAFullReadFindsIsRefused() {
        proposeMany(start(3), 5, "a");
        run(100);
        long index = checkpoint(N3).index();
        cluster.peers().forEach(cluster::crash);
        node(N3).disk().damageEntryRepairably(GROUP, index - 1);
        assertRefused(N3, "cannot read the data of n3");
    }

    /** The survivor gets the next number. Multi-Paxos stores numbers above 1,023 in another way. */
    @Test
    void theSurvivorMayGetALargeMemberNumber() {
        for (int numbered : List.of(1022, 1023)) {
            stopAfterCommands(3, 1);
            SurvivingReplica.Report before = runTool(N3, SurvivingReplica::check);
            runTool(N3, survivor -> {
                appendMembers(before, numbered);
                return survivor.continueAlone("alice");
            });
            restart(N3);
            assertThat(propose(N3, "after")).isEqualTo(21);
        }
    }

    /** The next leader raises the version. Until then, the former build can still continue the recovered data. */
    @Test
    void aRecoveryKeepsTheStoredVersionOfOlderData() {
        stopAfterCommands(3, 1);
        var old = EntryCodec.toProto(new Version(5, 2));
        runTool(N3, survivor -> {
            Bytes state =
                    Bytes.wrap(hardState(N3).toBuilder().setVersion(old).build().toByteArray());
            Log.Batch batch = new Log.Batch(Optional.of(state), OptionalLong.empty(), List.of(), Optional.empty());
            node(N3).storage().write(List.of(new Storage.GroupBatch(GROUP, batch)));
            SurvivingReplica.Report report = survivor.continueAlone("alice");
            assertThat(hardState(N3).getVersion()).isEqualTo(old);
            return report;
        });
    }

    private RuntimeState hardState(PeerId peer) throws IOException {
        return RuntimeState.parseFrom(
                node(peer).storage().log(GROUP).hardState().orElseThrow().toArray());
    }

    /** Lets it appear as if the group has had this number of members. */
    private void appendMembers(SurvivingReplica.Report report, int numbered) throws IOException {
        Membership now = report.members();
        long index = report.last().index() + 1;
        Membership next = new Membership(index, now.voters(), now.learners(), now.change(), now.members(), numbered);
        Entry entry = new Entry(index, report.last().epoch(), Entry.Kind.MEMBERSHIP, MembershipCodec.encode(now, next));
        Log.Batch batch = new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(entry), Optional.empty());
        node(report.self()).storage().write(List.of(new Storage.GroupBatch(GROUP, batch)));
    }

    @Test
    void onlyOneSurvivorContinuesTheGroup() {
        stopAfterCommands(5, 1);
        continueAlone(N3);
        assertThat(runTool(N1, SurvivingReplica::check).refusal())
                .hasValueSatisfying(reason ->
                        assertThat(reason).contains("n3 belongs to the group", "alice", "Check that address", "aside"));
    }

    @Test
    void aReplicaWithoutAGroupIsRefused() {
        stopAfterCommands(4, 1);
        assertThat(runTool(N4, -1, SurvivingReplica::check))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("n4 has never been a member of group 'default'");
    }

    /** A crash leaves the old group or the new one, and a second run completes the work. */
    @Test
    @Tag("long")
    void aCrashOfTheToolHarmsNothing() {
        int completed = 0;
        for (int effects = 0; completed < 3; effects++) {
            stopAfterCommands(3, 1 + effects);
            CompletableFuture<SurvivingReplica.Report> result =
                    runTool(N3, effects, survivor -> survivor.continueAlone("alice"));
            if (result.isCompletedExceptionally()) {
                assertThat(result)
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withCauseInstanceOf(ProcessCrashed.class);
                if (runTool(N3, SurvivingReplica::check).refusal().isEmpty()) {
                    runTool(N3, survivor -> survivor.continueAlone("bob"));
                }
            } else {
                completed++;
            }
            restart(N3);
            propose(N3, "after");
            assertThat(texts(N3)).hasSize(21);
        }
    }

    @Test
    void aFullDiskEndsTheAttempt() {
        stopAfterCommands(3, 1);
        isFull = true;
        assertRefused(N3, "the disk may be full");
        isFull = false;
        continueAlone(N3);
    }

    @Test
    void aSnapshotIsKept() {
        options.trailingEntries(0);
        stopAfterCommands(3, 1);
        cluster.peers().forEach(this::restart);
        runUntil(() -> cluster.leader().isPresent());
        checkpoint(N3);
        cluster.peers().forEach(cluster::crash);
        continueAlone(N3);
        propose(N3, "after");
        assertThat(texts(N3)).hasSize(21);
        cluster.joinWithEmptyDisk(N2);
        change(N3, now -> now.withVoter(N2, "n2"));
        assertThat(texts(N2)).isEqualTo(texts(N3));
    }

    /** The last entry of the survivor may be any step of a change. */
    @Test
    @Tag("long")
    void aGroupIsContinuedDuringAChangeOfItsMembers() {
        List<Integer> sizes = new ArrayList<>();
        for (long seed = 1; seed <= 40; seed++) {
            stopAfterCommands(5, seed);
            cluster.peers().forEach(this::restart);
            runUntil(() -> cluster.leader().isPresent());
            PeerId leader = cluster.leader().orElseThrow();
            CompletableFuture<Membership> _ = cluster.changeMembership(
                    leader, now -> now.withVoter(N4, "n4").withVoter(N5, "n5").without(N1));
            run((seed - 1) * (seed - 1) / 4);
            cluster.peers().forEach(cluster::crash);
            SurvivingReplica.Report report = runTool(N2, SurvivingReplica::check);
            sizes.add(report.members().members().size());
            continueAlone(N2);
            propose(N2, "after");
            assertThat(texts(N2)).hasSize(21);
            assertThat(cluster.status(N2).membership().voters()).containsExactly(N2);
            cluster.joinWithEmptyDisk(N1);
            change(N2, now -> now.withVoter(N1, "n1"));
        }
        assertThat(sizes).contains(3, 4, 5);
    }

    /** The report of n1 is old: n5 and two new members have continued the group. */
    @Test
    void aReplicaThatWasReplacedDoesNotContinueTheGroup() {
        prepare(7, 1);
        List<PeerId> founders = cluster.peers().subList(0, 5);
        List<PeerId> added = cluster.peers().subList(5, 7);
        cluster.voters(_ -> founders).joining(added).start();
        runUntil(() -> cluster.leader().isPresent());
        cluster.crash(N1);
        runUntil(() -> cluster.leader().filter(peer -> !peer.equals(N1)).isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        change(
                leader,
                now -> now.withVoter(added.get(0), "n6")
                        .withVoter(added.get(1), "n7")
                        .without(N1));
        if (!leader.equals(N5)) {
            cluster.await(cluster.transferLeadership(leader, N5), SOON);
        }
        runUntil(() -> cluster.status(N5).role() == Role.LEADER);
        change(N5, now -> now.without(N2).without(N3).without(N4));
        List.of(N2, N3, N4).forEach(cluster::crash);
        propose(N5, "the group is well");
        assertThat(runTool(N1, SurvivingReplica::check).refusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains("n5 knows newer members"));
    }
}
