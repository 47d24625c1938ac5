// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.bootstrap.Hello;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.MalformedFrameException;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.OperatorLog;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when the autopilot founds a group, and when it must not. */
class AutopilotFoundingTest extends PilotedTest {
    @Test
    void emptyProcessesFoundAGroupAndStoreTheirAddresses() {
        formed(3, 1, 2, 3);
        assertThat(voterSets).containsExactly(ids(1, 2, 3));
        assertThat(cluster.status(n(1)).membership().member(n(2)).address()).isEqualTo("n2");
        assertAllAgree();
    }

    @Test
    void oneProcessFoundsAlone() {
        formed(1, 1);
        assertThat(texts(n(1))).containsExactly("first");
    }

    @Test
    void silenceFoundsNoGroup() {
        piloted(3, 1, 1, 2, 3);
        boot(1, 2);
        simulation.run(LONG);
        assertThat(phase(1)).isEqualTo(Phase.EMPTY);
        assertThat(replica(n(1)).health().problem().orElseThrow()).contains("waits for an answer from [n3]");
        boot(3);
        awaitVoters(1, 2, 3);
    }

    @Test
    void differentListsFoundNoGroup() {
        piloted(3, 1, 1, 2, 3);
        lists.put(n(3), ids(2, 3));
        boot(1, 2, 3);
        simulation.run(LONG);
        assertThat(List.of(phase(1), phase(2), phase(3))).containsOnly(Phase.EMPTY);
        assertThat(advice(1)).contains("n1 wants [n1, n2, n3], n3 wants [n2, n3]");
    }

    @Test
    void withoutPermissionNoGroupIsFounded() {
        pilotOptions = pilotOptions.withMayFound(false);
        piloted(1, 1, 1);
        boot(1);
        simulation.run(LONG);
        assertThat(phase(1)).isEqualTo(Phase.EMPTY);
        assertThat(advice(1)).contains("may not found one");
    }

    @Test
    void anEmptyProcessThatWantsOnlyItselfHearsOfTheGroupInTime() {
        formed(3, 1, 2, 3);
        lists.put(n(1), ids(1));
        wipe(1);
        simulation.run(LONG);
        assertThat(phase(1)).isEqualTo(Phase.EMPTY);
    }

    @Test
    void disksThatAreLostOneAfterAnotherLeadToNoEmptyGroup() {
        formed(3, 1, 2, 3);
        wipe(1, 2);
        run(5_000);
        wipe(3);
        simulation.run(LONG);
        assertThat(List.of(phase(1), phase(2), phase(3))).containsOnly(Phase.EMPTY);
        assertThat(advice(1)).contains("a group exists or has existed");
        assertThat(advice(3)).contains("n1 has met a group");
    }

    @Test
    @Tag("slow")
    void aFounderKeepsItsFoundersAcrossARestart() {
        piloted(5, 1, 1, 2, 3);
        keepFounding(n(3)::equals);
        boot(1, 2, 3);
        propose(leader(), "first");
        assertThat(phase(3)).isEqualTo(Phase.FOUNDING);

        cluster.crash(n(3));
        simulation.network().unfilter();
        simulation.network().partition(ids(1, 2));
        ids(3, 4, 5).forEach(peer -> lists.put(peer, ids(3, 4, 5)));
        boot(3, 4, 5);
        simulation.run(LONG);
        assertThat(List.of(phase(3), phase(4), phase(5))).containsExactly(Phase.FOUNDING, Phase.EMPTY, Phase.EMPTY);

        want(1, 2, 3);
        simulation.network().heal();
        awaitVoters(1, 2, 3);
    }

    @Test
    void aLostDiskDoesNotStrandAFounderThatIsNoMemberYet() {
        onlyTheFirstIsAMember();
        pilotOptions = pilotOptions.withMayFound(false);
        wipe(2);
        simulation.network().unfilter();
        awaitVoters(1, 2, 3);
    }

    @Test
    void aProcessThatHasMetTheOnlyMemberHelpsNoSecondGroup() {
        onlyTheFirstIsAMember();
        wipe(2);
        run(3_000);
        wipe(1, 3);
        simulation.network().unfilter();
        simulation.run(LONG);
        assertThat(List.of(phase(1), phase(3))).containsOnly(Phase.EMPTY);
        assertThat(advice(1)).contains("n2 has met a group");
    }

    @Test
    @Tag("slow")
    void aBoundFounderHelpsNoSecondGroup() {
        onlyTheFirstIsAMember();
        run(3_000);
        wipe(1, 2);
        simulation.network().unfilter();
        simulation.run(LONG);
        assertThat(cluster.leader()).isEmpty();
        assertThat(advice(3)).startsWith("the majority is lost");
    }

    @Test
    void twoFoundersContinueAfterTheOnlyMemberHasLostItsDisk() {
        onlyTheFirstIsAMember();
        run(5_000);
        assertThat(advice(1)).startsWith("the majority is lost, unless [n2, n3] complete the founding");
        wipe(1);
        simulation.network().unfilter();
        awaitVoters(1, 2, 3);
    }

    @Test
    void foundersThatHaveLeftHelpNoStrandedOne() {
        piloted(4, 1, 1, 2, 3);
        boot(1, 2, 3, 4);
        awaitVoters(1, 2, 3);
        want(4);
        awaitVoters(4);
        want(1, 2, 3, 4);
        simulation.network().filter((_, _, group, _) -> group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        wipe(1, 2, 3);
        node(n(1)).run(() -> replica(n(1)).found(Membership.of(ids(1, 2, 3))));
        run(10_000);
        assertThat(List.of(phase(2), phase(3))).containsOnly(Phase.EMPTY);
    }

    @Test
    void theFirstFoundersCount() {
        piloted(3, 1, 1, 2, 3);
        boot(1);
        node(n(1)).run(() -> replica(n(1)).found(Membership.of(ids(1, 2))));
        node(n(1)).run(() -> replica(n(1)).found(Membership.of(ids(1))));
        run(1_000);
        assertThat(phase(1)).isEqualTo(Phase.FOUNDING);
        assertThat(replica(n(1)).standing().founders()).contains(Membership.of(ids(1, 2)));
    }

    @Test
    void aFounderWithFixedVotersKeepsThemWhenItSwitchesDuringTheFounding() {
        prepare(3, 1);
        keepFounding(n(3)::equals);
        cluster.start().awaitLeader(SOON);
        usePilots();
        want(3);
        cluster.crash(n(3));
        simulation.network().isolate(n(3));
        boot(3);
        simulation.run(LONG);
        assertThat(phase(3)).isEqualTo(Phase.FOUNDING);
        assertThat(replica(n(3)).standing().founders()).contains(Membership.of(ids(1, 2, 3)));
    }

    /** These founders get the record of n1, but never learn that it is agreed. */
    private void keepFounding(Predicate<PeerId> founders) {
        simulation
                .network()
                .filter((from, to, group, frame) -> founders.test(to)
                                && group.equals(GROUP)
                                && Envelope.Kind.HELLO_CONFIRMED.isOf(frame)
                                && (!from.equals(n(1)) || isOfMember(frame))
                        ? Verdict.DROP
                        : Verdict.DELIVER);
    }

    private static boolean isOfMember(Bytes introduction) {
        try {
            return Hello.parse(n(1), Envelope.parse(introduction)).header().getMember();
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    private void onlyTheFirstIsAMember() {
        piloted(3, 1, 1, 2, 3);
        keepFounding(peer -> !peer.equals(n(1)));
        boot(1, 2, 3);
        runUntil(() -> phase(1) == Phase.MEMBER);
    }

    @Test
    void answersFromBeforeTheFoundingRemoveNoFounder() {
        pilotOptions = pilotOptions.withInterval(Duration.ofSeconds(2));
        piloted(3, 1, 1, 2, 3);
        // The last answers of n3 say that it is empty, after the others have begun. It does not lead.
        simulation
                .network()
                .filter((from, _, group, frame) -> from.equals(n(3))
                                && phase(3) != Phase.EMPTY
                                && (!group.equals(GROUP) || Envelope.Kind.ENGINE.isOf(frame))
                        ? Verdict.DROP
                        : Verdict.DELIVER);
        boot(1, 2, 3);
        ids(1, 2).forEach(peer -> node(peer).run(() -> replica(peer).found(Membership.of(ids(1, 2, 3)))));
        run(30_000);
        assertThat(voterSets).containsExactly(ids(1, 2, 3));
    }

    @Test
    void aFoundingThatHasBegunCompletesAlthoughTheListChanges() {
        piloted(4, 1, 1, 2, 3);
        boot(1, 2, 3, 4);
        node(n(1)).run(() -> replica(n(1)).found(Membership.of(ids(1, 2, 3))));
        want(1, 2, 4);
        awaitVoters(1, 2, 4);
        assertThat(voterSets.getFirst()).isEqualTo(ids(1, 2, 3));
    }

    @Test
    void aGroupWithFixedVotersCanSwitchToTheAutopilot() {
        propose(start(3), "first");
        usePilots();
        want(1, 2, 3);
        for (PeerId peer : cluster.peers()) {
            cluster.crash(peer);
            cluster.restart(peer);
            run(3_000);
        }
        wipe(2);
        awaitVoters(1, 2, 3);
        assertThat(texts(n(2))).containsExactly("first");
    }

    @Test
    void aWitnessIsFoundedAndReplacedAsOne() {
        piloted(3, 1, 1, 2, 3);
        cluster.witnesses(n(3));
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        propose(n(1), "first");
        for (int lost : new int[] {3, 2}) {
            wipe(lost);
            awaitVoters(1, 2, 3);
        }
        assertThat(cluster.status(n(1)).membership().witnesses()).isEqualTo(ids(3));
        assertThat(texts(n(2))).containsExactly("first");
    }

    @Test
    void aBackupBecomesAGroupOnlyIfAllOthersAreEmpty() {
        options.servesClients(true);
        formed(3, 1, 2, 3);
        Set<PeerId> restoring = restoreFrom(backup());
        propose(leader(), "second");

        restoring.add(n(1));
        wipe(1);
        simulation.run(LONG);
        assertThat(phase(1)).isEqualTo(Phase.RESTORED);
        assertThat(advice(1)).contains("has a restored backup, but");
        assertThat(advice(2)).contains("n1 has the data of another group");

        cluster.peers().forEach(cluster::crash);
        wipe(2, 3);
        try (var log = new OperatorLog()) {
            boot(1);
            awaitVoters(1, 2, 3);
            assertThat(log.take())
                    .noneMatch(line -> line.contains("founds"))
                    .contains("INFO default/n1: starts the group from the restored data");
        }
        assertThat(texts(n(3))).containsExactly("first");
    }

    @Test
    void aBackupNeitherJoinsNorFoundsWithOthers() {
        options.servesClients(true);
        formed(4, 1, 2, 3);
        restoreFrom(backup()).add(n(4));
        wipe(4);
        assertThat(failureOf(cluster.changeMembership(leader(), members -> members.withVoter(n(4), "n4"))))
                .hasMessageContaining("no answer from [n4]");
        assertThat(phase(4)).isEqualTo(Phase.RESTORED);
        assertThatThrownBy(() -> replica(n(4)).found(Membership.of(ids(3, 4))))
                .hasMessageContaining("must be the only founder");
    }

    @Test
    void aBackupWaitsAcrossRestarts() {
        options.servesClients(true);
        formed(3, 1, 2, 3);
        restoreFrom(backup()).add(n(1));
        wipe(1);
        for (int start = 0; start < 3; start++) {
            run(5_000);
            assertThat(phase(1)).isEqualTo(Phase.RESTORED);
            cluster.crash(n(1));
            boot(1);
        }
        // No process that runs has data, but n2 and n3 may.
        ids(1, 2, 3).forEach(cluster::crash);
        wipe(2);
        boot(1);
        simulation.run(LONG);
        assertThat(phase(1)).isEqualTo(Phase.RESTORED);
        wipe(3);
        runUntil(() -> phase(1) == Phase.MEMBER);
        cluster.crash(n(1));
        boot(1);
        awaitVoters(1, 2, 3);
        assertThat(texts(n(3))).containsExactly("first");
    }

    @Test
    void aProcessOfAnotherGroupJoinsAfterItsDataIsDeleted() {
        piloted(4, 1, 1, 2, 3);
        lists.put(n(4), ids(4));
        boot(1, 2, 3, 4);
        awaitVoters(4);
        awaitVoters(1, 2, 3);
        want(1, 2, 3, 4);
        assertUnchanged(n(1));
        assertThat(advice(1)).startsWith("n4 has the data of another group");
        wipe(4);
        awaitVoters(1, 2, 3, 4);
    }

    @Test
    void twoBackupsFormNoGroup() {
        options.servesClients(true);
        formed(3, 1, 2, 3);
        restoreFrom(backup()).addAll(ids(1, 2));
        wipe(1, 2, 3);
        simulation.run(LONG);
        assertThat(List.of(phase(1), phase(2), phase(3))).containsExactly(Phase.RESTORED, Phase.RESTORED, Phase.EMPTY);
    }

    private byte[] backup() {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SimulatedNode operator = simulation.node(PeerId.of("operator"));
        cluster.await(
                operator.call(() -> Client.open(operator.transport(), GROUP, ClientOptions.defaults(), operator.host())
                        .admin()
                        .backup(file)),
                SOON);
        return file.toByteArray();
    }

    /** Returns the nodes that restore the backup at their next start. */
    private Set<PeerId> restoreFrom(byte[] backup) {
        Set<PeerId> restoring = new HashSet<>();
        cluster.storage((node, storage) -> {
            try {
                if (restoring.remove(node.peer())) {
                    Backup.restore(new ByteArrayInputStream(backup), storage, GROUP, node.peer());
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return restoring;
    }

    @Test
    void foundRefusesWhatCannotWork() {
        piloted(3, 1, 1, 2, 3);
        boot(1);
        assertThatThrownBy(() -> replica(n(1)).found(Membership.of(ids(2, 3))))
                .hasMessageContaining("must contain n1 as a voter with data");
        assertThatThrownBy(() -> replica(n(1)).found(Membership.of(ids(1)).withVoter(n(2), "n2")))
                .hasMessageContaining("Membership.of");
        PeerId fixed = start(1);
        assertThatThrownBy(() -> replica(fixed).found(Membership.of(ids(1)))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aFounderThatOnlyOneHasHeardMayLeaveDuringTheFounding() {
        piloted(4, 1, 1, 2, 3, 4);
        simulation
                .network()
                .filter((from, to, group, _) ->
                        from.equals(n(4)) && !to.equals(n(1)) && group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        boot(1, 2, 3, 4);
        runUntil(() -> phase(1) == Phase.MEMBER);
        cluster.crash(n(4));
        simulation.network().unfilter();
        want(1, 2, 3);
        awaitVoters(1, 2, 3);
    }

    @Test
    void theAdviceLeadsOutOfAFoundingWithDifferentEngines() {
        piloted(3, 1, 1, 2, 3);
        Protocol other = protocol == Protocol.RAFT ? Protocol.PAXOS : Protocol.RAFT;
        cluster.engine(peer -> peer.equals(n(3)) ? other.engine(Protocol.ELECTION_TIMEOUT) : engine());
        boot(1, 2, 3);
        simulation.run(LONG);
        assertThat(advice(1)).contains("another engine or other settings", "delete its data");
        cluster.engine(_ -> engine());
        wipe(3);
        awaitVoters(1, 2, 3);
    }

    @Test
    void foundersThatHaveAllLostTheirDisksDuringTheFoundingSaySo() {
        piloted(3, 1, 1, 2, 3);
        simulation
                .network()
                .filter((_, to, group, frame) ->
                        to.equals(n(3)) && group.equals(GROUP) && Envelope.Kind.HELLO_CONFIRMED.isOf(frame)
                                ? Verdict.DROP
                                : Verdict.DELIVER);
        boot(1, 2, 3);
        for (int founder : List.of(1, 2, 3)) {
            run(10_000);
            wipe(founder);
        }
        simulation.network().unfilter();
        simulation.run(LONG);
        assertThat(replica(n(1)).health().problem().orElseThrow())
                .contains("it was founded with another storage of n1");

        List.of(1, 2, 3).forEach(this::wipe);
        awaitVoters(1, 2, 3);
    }

    @Test
    void aGroupWithALateFounderStartsAtTheVersionOfTheBuild() {
        options.version(2).autoRaiseVersion(false);
        piloted(3, 1, 1, 2, 3);
        boot(1, 2);
        run(40_000);
        boot(3);
        PeerId leader = leader();
        run(500);
        assertThat(replica(leader).health().problem()).isEmpty();
        assertThat(cluster.status(leader).version().application()).isEqualTo(2);
        awaitVoters(1, 2, 3);
    }
}
