// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.LostEntry;
import io.consenso.engine.LostEntry.Report;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.MemoryLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests when the engines give up entry 3 of replica a, which has it from epoch 5, and has stored epoch 9. */
class LostEntryTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final Membership TWO = Membership.of(List.of(A, B));
    private static final Membership THREE = Membership.of(List.of(A, B, C));
    private static final List<EngineFactory<?>> BOTH = List.of(Raft.engine(), Paxos.engine());

    /** Field 1 is the term, and also the promise. */
    private static final Bytes EPOCH_9 = Bytes.of(new byte[] {8, 9});

    private static Entry entry(long index, long epoch) {
        return new Entry(index, epoch, Entry.Kind.COMMANDS, Bytes.ofUtf8(index + "." + epoch));
    }

    /** Returns the report on a log with these epochs. */
    private static Report report(PeerId peer, Membership members, long... log) {
        Map<Long, Long> epochs = new HashMap<>();
        for (int i = 0; i < log.length; i++) {
            epochs.put(i + 1L, log[i]);
        }
        Optional<Entry> third = log.length < 3 ? Optional.empty() : Optional.of(entry(3, log[2]));
        return new Report(peer, Optional.of(members), 0, 0, log.length, epochs, third);
    }

    private static Log.Batch decide(EngineFactory<?> engine, Report... reports) {
        return decide(engine, List.of(entry(1, 1), entry(2, 1), entry(3, 5)), reports);
    }

    private static Log.Batch decide(EngineFactory<?> engine, List<Entry> entries, Report... reports) {
        MemoryLog log = new MemoryLog();
        log.apply(new Log.Batch(Optional.empty(), OptionalLong.empty(), entries, Optional.empty()));
        return engine.replace(new LostEntry(A, Optional.of(EPOCH_9), log, 3, 2, List.of(reports)));
    }

    /** Returns these members during a decided change to these voters, which an entry at this index has set. */
    private static Membership changing(Membership from, long index, PeerId... voters) {
        Membership.Change change = new Membership.Change(new TreeSet<>(List.of(voters)), new TreeSet<>(), true);
        TreeMap<PeerId, Membership.Member> named = new TreeMap<>(THREE.members());
        named.keySet().removeIf(peer -> !from.contains(peer) && !change.voters().contains(peer));
        return new Membership(index, from.voters(), from.learners(), Optional.of(change), named, 3);
    }

    @Test
    void anEntryThatTheOtherOfTwoVotersLacksIsGivenUp() {
        assertThat(decide(Raft.engine(), report(B, TWO, 1, 1)).truncateFrom()).hasValue(3);
        assertThat(decide(Paxos.engine(), report(B, TWO, 1, 1)).entries())
                .containsExactly(new Entry(3, 1, Entry.Kind.NOOP, Bytes.EMPTY));
    }

    @Test
    void anEntryStaysIfTheOthersCanElectALeader() {
        BOTH.forEach(engine -> assertThat(decide(engine, report(B, THREE, 1, 1), report(C, THREE, 1, 1)))
                .isEqualTo(Log.Batch.EMPTY));
    }

    @Test
    void anEntryStaysIfItsReplicaCanCommitAlone() {
        Membership shrinking = changing(TWO, 2, A);
        assertThat(decide(Raft.engine(), report(B, shrinking, 1, 1))).isEqualTo(Log.Batch.EMPTY);
        EngineFactory<?> flexible =
                Paxos.engine(PaxosOptions.builder().quorums(2, 1).build());
        assertThat(decide(flexible, report(B, TWO, 1, 1))).isEqualTo(Log.Batch.EMPTY);
    }

    @Test
    void anEntryStaysUntilEveryVoterHasReported() {
        Membership growing = changing(TWO, 2, A, B, C);
        BOTH.forEach(engine -> {
            assertThat(decide(engine, report(B, growing, 1, 1))).isEqualTo(Log.Batch.EMPTY);
            assertThat(decide(engine, report(B, growing, 1, 1), report(C, growing, 1, 1)))
                    .isNotEqualTo(Log.Batch.EMPTY);
        });
    }

    /** With a window of one slot, the new voters of entry 1 decide in slot 3, and those of entry 2 in slot 4. */
    @Test
    void paxosWaitsForAVoterThatLeavesOnlyInItsSlots() {
        assertThat(decideInNarrowWindow(changing(THREE, 1, A, B), B).entries())
                .containsExactly(new Entry(3, 1, Entry.Kind.NOOP, Bytes.EMPTY));
        assertThat(decideInNarrowWindow(changing(THREE, 2, A, B), B)).isEqualTo(Log.Batch.EMPTY);
    }

    /** Voter d may still lead and count the lost vote, and the new voters could elect a leader that lacks it. */
    @Test
    void paxosWaitsForAVoterThatLeavesIfTheNewOnesAreThree() {
        PeerId d = PeerId.of("d");
        Membership.Change change = new Membership.Change(new TreeSet<>(THREE.voters()), new TreeSet<>(), true);
        Membership replacing = new Membership(
                1,
                new TreeSet<>(List.of(A, d)),
                new TreeSet<>(),
                Optional.of(change),
                Membership.of(List.of(A, B, C, d)).members(),
                4);
        assertThat(decideInNarrowWindow(replacing, B, C)).isEqualTo(Log.Batch.EMPTY);
        assertThat(decideInNarrowWindow(replacing, B, C, d)).isNotEqualTo(Log.Batch.EMPTY);
    }

    /** The peers lack entry 3, and know that the members are chosen. */
    private static Log.Batch decideInNarrowWindow(Membership members, PeerId... peers) {
        Report[] reports = Stream.of(peers)
                .map(peer ->
                        new Report(peer, Optional.of(members), members.index(), 0, 2, Map.of(2L, 1L), Optional.empty()))
                .toArray(Report[]::new);
        return decide(Paxos.engine(PaxosOptions.builder().slotsMax(1).build()), reports);
    }

    @Test
    void theReportOfAnotherStorageGivesUpNoEntry() {
        TreeMap<PeerId, Membership.Member> replaced = new TreeMap<>(THREE.members());
        replaced.put(C, new Membership.Member(4, 7, "", false));
        Membership other = new Membership(7, THREE.voters(), THREE.learners(), Optional.empty(), replaced, 4);
        Membership growing = changing(TWO, 2, A, B, C);
        assertThat(decide(Raft.engine(), report(B, growing, 1, 1), report(C, other, 1)))
                .isEqualTo(Log.Batch.EMPTY);
    }

    @Test
    void theNewestEntryOfTheOtherVotersIsCopied() {
        Membership growing = changing(TWO, 2, A, B, C);
        BOTH.forEach(engine -> assertThat(decide(engine, report(B, growing, 1, 1, 2), report(C, growing, 1, 1, 3))
                        .entries())
                .containsExactly(entry(3, 3)));
    }

    @Test
    void raftCopiesAnInnerEntryOnlyIfTheNextOnesAgree() {
        List<Entry> longer = List.of(entry(1, 1), entry(2, 1), entry(3, 5), entry(4, 6));
        assertThat(decide(Raft.engine(), longer, report(B, THREE, 1, 1, 5, 6)).entries())
                .containsExactly(entry(3, 5));
        assertThat(decide(Raft.engine(), longer, report(B, THREE, 1, 1, 2, 2))).isEqualTo(Log.Batch.EMPTY);
    }

    @Test
    void raftFollowsNoLogThatDiffersBeforeTheDamage() {
        assertThat(decide(Raft.engine(), report(B, THREE, 1, 1, 9)).entries()).containsExactly(entry(3, 9));
        assertThat(decide(Raft.engine(), report(B, THREE, 1, 9, 9))).isEqualTo(Log.Batch.EMPTY);
    }

    @Test
    void raftGivesUpNoEntryForMembersThatTheDamagedLogMayLack() {
        assertThat(decide(Raft.engine(), report(B, changing(TWO, 3, A, B), 1, 1, 2)))
                .isEqualTo(Log.Batch.EMPTY);
    }
}
