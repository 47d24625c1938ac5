// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.runtime.SurvivingReplica.Report;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After a loss of disks, only stopped processes have the command {@link #LATE}. An operator who does only what the
 * advice says must not lose it.
 */
@Tag("slow")
class RecoveryAdviceTest extends SitesTest {
    private static final Pattern SILENT = Pattern.compile("(n\\d+) does not answer");
    private static final String LATE = "late";

    private final Set<PeerId> wiped = new TreeSet<>();

    @Test
    void aSilentVoterHasTheSameMembersButMoreCommands() {
        begin(5, 1, 2, 3, 4, 5);
        stop(3);
        propose(leader(), LATE);
        loseDisks(ids(1, 2, 4), 3);
        startSilentProcesses();
        assertThat(texts(recoverMostRecent())).contains(LATE);
    }

    @Test
    void theGroupHasGrownWhileTheSurvivorWasDown() {
        begin(5, 1, 2, 3);
        stop(3);
        continuesAfterGrowth();
    }

    @Test
    void theSurvivorKnowsOnlyTheBeginningOfAChange() {
        begin(5, 1, 2, 3);
        want(1, 2, 3, 4);
        boot(4);
        runUntil(() -> cluster.status(n(3)).membership().contains(n(4)));
        simulation.network().isolate(n(3));
        run(100);
        cluster.crash(n(3));
        simulation.network().heal();
        continuesAfterGrowth();
    }

    @Test
    void theSurvivorCannotKnowOfTheNewVoters() {
        begin(5, 1, 2, 3);
        stop(3);
        grow();
        lists.put(n(3), ids(1, 2, 3));
        loseDisks(ids(1, 2), 3);
        assertThat(advice(3)).containsSubsequence("Start or reconnect every process that has data", "consenso recover");
        start(ids(4, 5));
        simulation.run(LONG);
        assertThat(texts(leader())).contains(LATE);
    }

    private void grow() {
        want(1, 2, 3, 4, 5);
        start(ids(4, 5));
        reach(1, 2, 3, 4, 5);
        propose(leader(), LATE);
    }

    private void continuesAfterGrowth() {
        grow();
        loseDisks(ids(1, 2), 3);
        startSilentProcesses();
        assertThat(cluster.leader()).as(this::advice).isPresent();
        assertThat(texts(leader())).contains(LATE);
    }

    @Test
    void theSurvivorWasReplacedWhileItWasDown() {
        begin(4, 1, 2, 3);
        stop(3);
        want(1, 2, 4);
        boot(4);
        reach(1, 2, 4);
        propose(leader(), LATE);
        loseDisks(ids(1, 2), 3);
        startSilentProcesses();
        assertThat(texts(recoverMostRecent())).contains(LATE);
    }

    @Test
    void aStoppedStandbyHasTheCommand() {
        beginWithStandby();
        stop(3);
        propose(leader(), LATE);
        loseDisks(ids(1, 2), 3);
        startSilentProcesses();
        assertThat(texts(recoverMostRecent())).contains(LATE);
    }

    @Test
    void aStoppedStandbyHasTheCommandBesideAWitness() {
        beginWithStandby(n(3));
        stop(2);
        propose(leader(), LATE);
        loseDisks(ids(1), 2, 3);
        startSilentProcesses();
        assertThat(texts(recoverMostRecent())).contains(LATE);
    }

    @Test
    void recoversAlthoughASilentVoterIsGoneForGood() {
        begin(5, 1, 2, 3, 4, 5);
        propose(leader(), LATE);
        loseDisks(ids(1, 2, 4), 3);
        assertThat(advice(3)).contains("n5 does not answer");
        assertThat(texts(recoverMostRecent())).contains(LATE);
    }

    private void begin(int nodes, int... wanted) {
        piloted(nodes, 1, wanted);
        boot(wanted);
        awaitVoters(wanted);
        cluster.await(cluster.transferLeadership(leader(), n(1)), SOON);
        run(1_000);
    }

    private void beginWithStandby(PeerId... witnesses) {
        piloted(4, 1, 1, 2, 3);
        cluster.witnesses(witnesses);
        want(Set.copyOf(cluster.peers()), ids(1, 2, 3), ids(4));
        boot(1, 2, 3, 4);
        awaitRoles(ids(1, 2, 3), ids(4));
    }

    private void stop(int number) {
        run(1_000);
        cluster.crash(n(number));
        run(5_000);
    }

    /** Waits only for the leader, because a voter is down. */
    private void reach(int... voters) {
        runUntil(() -> cluster.leader()
                .map(leader -> cluster.status(leader).membership())
                .filter(members -> members.change().isEmpty())
                .map(Membership::voters)
                .filter(ids(voters)::equals)
                .isPresent());
        run(2_000);
    }

    /** All processes stop. Some return with an empty disk, and some with their data. */
    private void loseDisks(Set<PeerId> losing, int... returning) {
        run(1_000);
        running().forEach(cluster::crash);
        wiped.addAll(losing);
        losing.forEach(cluster::loseDisk);
        boot(returning);
        run(20_000);
    }

    private List<PeerId> running() {
        return cluster.peers().stream().filter(peer -> node(peer).isUp()).toList();
    }

    private void start(Set<PeerId> peers) {
        peers.stream().filter(peer -> !node(peer).isUp()).forEach(cluster::restart);
        run(1);
    }

    private String advice() {
        return running().stream()
                .flatMap(peer -> cluster.replica(peer).flatMap(Replica::advice).stream())
                .collect(Collectors.joining("\n"));
    }

    private void startSilentProcesses() {
        start(SILENT.matcher(advice())
                .results()
                .map(found -> PeerId.of(found.group(1)))
                .collect(Collectors.toCollection(TreeSet::new)));
        simulation.run(LONG);
    }

    /** Follows docs/operate/incidents/lost-majority.md on the running processes, and returns the one that continues. */
    private PeerId recoverMostRecent() {
        assertThat(advice()).contains("consenso recover");
        List<PeerId> known = running();
        known.forEach(cluster::crash);
        PeerId survivor = known.stream()
                .filter(peer -> !wiped.contains(peer))
                .map(peer -> recover(peer, false))
                .filter(report -> report.refusal().isEmpty())
                .max(Comparator.<Report>comparingLong(report -> report.last().epoch())
                        .thenComparingLong(report -> report.last().index()))
                .orElseThrow()
                .self();
        recover(survivor, true);
        cluster.restart(survivor);
        run(5_000);
        return survivor;
    }

    private Report recover(PeerId peer, boolean isConfirmed) {
        SimulatedNode node = node(peer);
        node.program(_ -> {});
        node.restart();
        Report report = cluster.await(
                node.call(() -> {
                    try (Node opened = Node.start(node.transport(), _ -> node.storage(), node.host())) {
                        var survivor = new SurvivingReplica(opened, GROUP, engine());
                        return CompletableFuture.completedFuture(
                                isConfirmed ? survivor.continueAlone("alice") : survivor.check());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                LONG);
        node.crash();
        cluster.programReplica(peer);
        return report;
    }
}
