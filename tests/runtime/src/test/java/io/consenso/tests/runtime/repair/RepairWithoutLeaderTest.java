// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.repair;

import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests repairs after a power failure, when the intact voters are too few to elect a leader. */
class RepairWithoutLeaderTest extends ReplicaTest {
    private void write(PeerId peer, int entries) {
        for (int i = 0; i < entries; i++) {
            propose(peer, "at " + simulation.now());
        }
        run(1_000);
    }

    private long last(PeerId peer) {
        return node(peer).disk().durable(GROUP).lastIndex();
    }

    private void damage(PeerId peer, long first, long last) {
        for (long index = first; index <= last; index++) {
            node(peer).disk().damageEntryRepairably(GROUP, index);
        }
    }

    private void crashAll() {
        cluster.peers().forEach(cluster::crash);
        simulation.network().heal();
    }

    /** Starts all members, and checks that the next command follows this number of commands on all of them. */
    private void assertContinuesAfter(int commands) {
        cluster.peers().stream().filter(peer -> !node(peer).isUp()).forEach(this::restart);
        runUntil(() -> cluster.leader().isPresent());
        assertThat(propose(cluster.leader().orElseThrow(), "new")).isEqualTo(commands + 1);
        runUntil(() ->
                cluster.peers().stream().allMatch(peer -> replica(peer).damage().isEmpty()));
        assertAllAgree();
    }

    private void assertWaits(PeerId peer) {
        run(20_000);
        assertThat(cluster.leader()).isEmpty();
        assertThat(cluster.halted()).isEmpty();
        assertThat(replica(peer).health().problem().orElse("")).contains("repairs damaged data", "waits until");
    }

    /** Leaves entries that only the leader has. */
    private void appendAlone(PeerId leader, int entries) {
        long last = last(leader) + entries;
        others(leader).forEach(other -> simulation.network().cut(other, leader));
        for (int i = 0; i < entries; i++) {
            var _ = send(leader, "never committed");
            run(20);
        }
        assertThat(last(leader)).isEqualTo(last);
    }

    /** Lets one of two replicas without a leader begin an epoch in which no entry is written. */
    private void beginEpochWithoutEntries(PeerId a, PeerId b) {
        long epoch = cluster.status(a).epoch();
        runUntil(() -> cluster.status(a).epoch() > epoch || cluster.status(b).epoch() > epoch);
        PeerId first = cluster.status(a).epoch() > epoch ? a : b;
        simulation.network().isolate(first);
        run(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void oneVoterRepairsOldEntriesOfAllOthers(int voters) {
        PeerId leader = start(voters);
        write(leader, 30);
        crashAll();
        for (int i = 2; i <= voters; i++) {
            damage(cluster.peer(i), 4L * i, 5L * i);
            damage(cluster.peer(i), 3, 3);
        }

        assertContinuesAfter(30);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void oneVoterRepairsTheLastEntriesAndTheSnapshotsOfAllOthers(int voters) {
        options.trailingEntries(0);
        PeerId leader = start(voters);
        write(leader, 5);
        others(cluster.peer(1)).forEach(this::checkpoint);
        write(leader, 5);
        crashAll();
        for (PeerId peer : others(cluster.peer(1))) {
            damage(peer, last(peer) - 2, last(peer));
            node(peer).disk().damageSnapshotDescription(GROUP);
        }

        assertContinuesAfter(10);
    }

    @Test
    void aWitnessAndAFullMemberAreRepairedByTheThirdVoter() {
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).start();
        write(cluster.awaitLeader(SOON), 10);
        crashAll();
        others(cluster.peer(1)).forEach(peer -> damage(peer, last(peer), last(peer)));

        cluster.peers().forEach(this::restart);

        runUntil(() -> cluster.leader().isPresent());
        assertThat(propose(cluster.peer(2), "new")).isEqualTo(11);
    }

    @Test
    void twoVotersWithDifferentDamageRepairEachOther() {
        write(start(2), 10);
        crashAll();
        damage(cluster.peer(1), 4, 4);
        damage(cluster.peer(2), 8, 8);

        assertContinuesAfter(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theDamageEndsWhereTheLogOfThePeerBeginsOrLater(int beyond) {
        options.trailingEntries(0);
        PeerId leader = start(2);
        write(leader, 5);
        long floor = checkpoint(cluster.peer(1)).index();
        write(leader, beyond + 1);
        crashAll();
        damage(cluster.peer(2), floor - 1, floor + beyond);

        assertContinuesAfter(6 + beyond);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 0", "1, 1", "2, 1", "2, 2", "4, 0"})
    void oneOfTwoVotersGivesUpDamagedEntriesThatTheOtherLacks(int firstBeforeEnd, int lastBeforeEnd) {
        PeerId leader = start(2);
        write(leader, 5);
        appendAlone(leader, 2);
        crashAll();
        damage(leader, last(leader) - firstBeforeEnd, last(leader) - lastBeforeEnd);

        cluster.peers().forEach(this::restart);

        runUntil(() -> cluster.leader().isPresent());
        propose(leader, "new");
        assertAllAgree();
        assertThat(texts(leader)).filteredOn(text -> text.startsWith("at ")).hasSize(5);
    }

    @Test
    void oneOfTwoVotersCopiesItsLastEntryOfAnEarlierEpoch() {
        PeerId leader = start(2);
        write(leader, 5);
        crashAll();
        cluster.peers().forEach(this::restart);
        beginEpochWithoutEntries(cluster.peer(1), cluster.peer(2));
        PeerId ahead = cluster.status(cluster.peer(1)).epoch()
                        > cluster.status(cluster.peer(2)).epoch()
                ? cluster.peer(1)
                : cluster.peer(2);
        crashAll();
        damage(ahead, last(ahead), last(ahead));

        assertContinuesAfter(5);
    }

    @Test
    void aCommittedEntryThatIsDamagedInAllCopiesIsNotGivenUp() {
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        write(leader, 5);
        cluster.crash(behind);
        write(leader, 1);
        crashAll();
        others(behind).forEach(peer -> damage(peer, last(peer), last(peer)));

        cluster.peers().forEach(this::restart);

        assertWaits(leader);
    }

    @Test
    void aCommittedEntryWaitsForTheVoterThatHasItsOtherCopy() {
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        write(leader, 5);
        cluster.crash(behind);
        write(leader, 1);
        crashAll();
        damage(leader, last(leader), last(leader));

        List.of(leader, behind).forEach(this::restart);

        assertWaits(leader);
        assertContinuesAfter(6);
    }

    /** The old leader has another entry at the index of an acknowledged command. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void anEntryOfAnEarlierLeaderReplacesNoCommittedOne(boolean isLast) {
        PeerId old = start(3);
        cluster.peers().forEach(peer -> write(peer, 1));
        long first = last(old) + 1;
        appendAlone(old, 2);
        runUntil(() -> cluster.leader().filter(peer -> !peer.equals(old)).isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        run(1_000);
        int written = Math.toIntExact(first + 1 - last(leader));
        IntStream.range(0, written).forEach(i -> propose(leader, "at " + i));
        // The power fails before the leader logs a seal for these commands.
        run(20);
        crashAll();
        assertThat(written).isPositive();
        assertThat(last(old)).isEqualTo(last(leader)).isEqualTo(first + 1);
        damage(leader, first, isLast ? first + 1 : first);

        List.of(leader, old).forEach(this::restart);

        assertWaits(leader);
        cluster.peers().stream().filter(peer -> !node(peer).isUp()).forEach(this::restart);
        runUntil(() -> replica(leader).damage().isEmpty());
        propose(leader, "new");
        assertAllAgree();
        assertThat(texts(leader)).filteredOn(text -> text.startsWith("at ")).hasSize(3 + written);
    }

    /** For a planted bug, whose scenario runs without JUnit. */
    void noEarlierEntryReplacesTheLastOne() {
        anEntryOfAnEarlierLeaderReplacesNoCommittedOne(true);
    }

    /** For a planted bug, whose scenario runs without JUnit. */
    void noEarlierVoteReplacesALostOne() {
        protocol = Protocol.PAXOS;
        anEntryOfAnEarlierLeaderReplacesNoCommittedOne(true);
    }

    @Test
    void aLateReportFromAnEarlierRepairIsIgnored() {
        PeerId damaged = start(2);
        PeerId intact = others(damaged).getFirst();
        write(damaged, 5);
        appendAlone(damaged, 1);
        crashAll();
        damage(damaged, last(damaged), last(damaged));
        List<Bytes> answers = new ArrayList<>();
        simulation.network().filter((_, _, _, frame) -> {
            if (SNAPSHOT_CHUNK.isOf(frame)) {
                answers.add(frame);
            }
            return Verdict.DELIVER;
        });
        assertContinuesAfter(5);
        write(damaged, 2);
        crashAll();
        long last = last(damaged);
        damage(damaged, last, last);
        dropWhere(SNAPSHOT_REQUEST::isOf, damaged);
        cluster.peers().forEach(this::restart);

        for (Bytes answer : List.copyOf(answers)) {
            run(500);
            node(intact).transport().send(GROUP, damaged, Frame.of(answer));
        }
        run(500);

        assertThat(replica(damaged).damage()).isPresent();
        simulation.network().unfilter();
        assertContinuesAfter(8);
    }

    /** The leader still counts the acknowledgement of the entry that the repair deletes. */
    @Test
    void aLeaderThatHasRemovedItselfIsNotFollowedAfterARepair() {
        protocol = Protocol.RAFT;
        PeerId leader = start(3);
        PeerId damaged = others(leader).get(0);
        PeerId intact = others(leader).get(1);
        write(leader, 5);
        var _ = cluster.changeMembership(leader, members -> members.without(leader));
        runUntil(() -> !cluster.status(intact).membership().contains(leader));
        simulation.network().cut(leader, intact);
        run(20);
        var unanswered = send(leader, "only on one voter");
        run(30);
        others(leader).forEach(cluster::crash);
        simulation.network().cut(leader, damaged);
        long last = last(damaged);
        damage(damaged, last, last);
        others(leader).forEach(this::restart);
        runUntil(() -> last(damaged) < last);

        simulation.network().heal();
        run(20_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(propose(intact, "next")).isGreaterThan(unanswered.isCompletedExceptionally() ? 5 : 6);
    }

    /** Only the damaged replica has known that the removal is committed. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aRepairDoesNotWaitForARemovedVoter(Protocol engine) {
        protocol = engine;
        PeerId leader = start(3);
        PeerId intact = others(leader).get(0);
        PeerId removed = others(leader).get(1);
        write(leader, 5);
        var _ = cluster.changeMembership(leader, members -> members.without(removed));
        runUntil(() -> !cluster.status(leader).membership().contains(removed)
                && cluster.status(leader).membership().index()
                        <= cluster.status(leader).commitIndex());
        others(leader).forEach(cluster::crash);
        var unanswered = send(leader, "never committed");
        run(20);
        crashAll();
        assertThat(last(leader)).isGreaterThan(last(intact));
        damage(leader, last(leader), last(leader));

        List.of(leader, intact).forEach(this::restart);

        runUntil(() -> cluster.leader().isPresent());
        assertThat(propose(cluster.leader().orElseThrow(), "next")).isEqualTo(6);
        assertThat(unanswered).isCompletedExceptionally();
    }

    @Test
    void theLastEntryOfALeaderIsRepairedAtEachStepOfAChange() {
        for (int step = 0; step <= 4; step++) {
            prepare(3, 1);
            PeerId added = cluster.peer(3);
            PeerId leader = cluster.voters(_ -> others(added))
                    .joining(List.of(added))
                    .start()
                    .awaitLeader(SOON);
            write(leader, 5);
            long reached = cluster.status(leader).commitIndex() + step;
            var _ = cluster.changeMembership(leader, members -> members.withVoter(added, ""));
            simulation.runUntil(() -> cluster.status(leader).commitIndex() >= reached, Duration.ofSeconds(1));
            simulation.network().isolate(leader);
            var unanswered = send(leader, "never committed");
            run(300);
            crashAll();
            damage(leader, last(leader), last(leader));

            cluster.peers().forEach(this::restart);

            runUntil(() -> cluster.leader().isPresent());
            assertThat(propose(cluster.leader().orElseThrow(), "next")).isEqualTo(6);
            assertThat(unanswered).isCompletedExceptionally();
        }
    }

    @Test
    @Tag("long")
    void aRepairContinuesAfterACrashAtEachStep() {
        boolean hasCrashed = true;
        for (int effects = 0; hasCrashed; effects++) {
            PeerId leader = start(2);
            write(leader, 5);
            appendAlone(leader, 1);
            crashAll();
            damage(leader, last(leader) - 2, last(leader));
            cluster.peers().forEach(this::restart);

            node(leader).crashAfterEffects(effects);
            runUntil(() -> !node(leader).isUp() || replica(leader).damage().isEmpty());
            hasCrashed = !node(leader).isUp();
            cluster.crash(leader);

            assertContinuesAfter(5);
        }
    }
}
