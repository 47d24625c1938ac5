// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.assertNothingDue;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.entry;
import static io.consenso.raft.EngineHarness.noop;
import static io.consenso.raft.EngineHarness.to;
import static io.consenso.raft.EngineHarness.writes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.MemoryLog;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests replication (dissertation 3.5 and 3.6.2): gives one engine an input and checks its output. */
class ReplicationTest {
    private static Entry command(long index, String payload) {
        return new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.ofUtf8(payload));
    }

    @Test
    void aFollowerAcknowledgesEntriesAfterTheirWrite() {
        EngineHarness harness = new EngineHarness().having(1).start();
        Ready<Message> ready = harness.receive(
                        N2, new Message.Append(1, at(0, 0), 1, List.of(entry(1, 1), entry(2, 1))))
                .poll();
        assertThat(ready.persist()).isEqualTo(writes(entry(1, 1), entry(2, 1)));
        assertThat(ready.sendNow()).isEmpty();
        assertThat(ready.sendAfterPersist()).containsExactly(to(N2, new Message.AppendAccepted(1, 2)));
        assertThat(ready.progress().commitIndex()).isEqualTo(1);
        assertThat(ready.progress().leader()).contains(N2);
    }

    @Test
    void oneAcknowledgementAnswersAllAppendsOfARound() {
        EngineHarness harness = new EngineHarness().having(1).start();
        harness.receive(N2, new Message.Append(1, at(0, 0), 0, List.of(entry(1, 1))));
        harness.receive(N2, new Message.Append(1, at(1, 1), 0, List.of(entry(2, 1))));
        assertThat(harness.poll().sendAfterPersist()).containsExactly(to(N2, new Message.AppendAccepted(1, 2)));
    }

    @Test
    void anAppendAfterAGapIsRejectedWithTheEndOfTheLog() {
        EngineHarness harness = new EngineHarness().having(2, 1, 1).start();
        Ready<Message> ready = harness.receive(N2, new Message.Append(2, at(5, 2), 0, List.of(entry(6, 2))))
                .poll();
        assertThat(ready.persist().isEmpty()).isTrue();
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.AppendRejected(2, 5, at(2, 1))));
    }

    @Test
    void aConflictIsReportedAtTheStartOfItsTerm() {
        EngineHarness harness = new EngineHarness().having(6, 1, 2, 4, 4, 4).start();
        Ready<Message> ready = harness.receive(N2, new Message.Append(6, at(5, 3), 0, List.of()))
                .poll();
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.AppendRejected(6, 5, at(2, 2))));
    }

    @Test
    void aConflictingSuffixIsReplaced() {
        EngineHarness harness = new EngineHarness().having(3, 1, 2, 2).start();
        Ready<Message> ready = harness.receive(N2, new Message.Append(3, at(1, 1), 0, List.of(entry(2, 3))))
                .poll();
        assertThat(ready.persist())
                .isEqualTo(new Log.Batch(Optional.empty(), OptionalLong.of(2), List.of(entry(2, 3)), Optional.empty()));
        assertThat(ready.sendAfterPersist()).containsExactly(to(N2, new Message.AppendAccepted(3, 2)));
    }

    @Test
    void committedEntriesAreNeverReplaced() {
        EngineHarness harness = new EngineHarness().having(1).start();
        harness.receive(N2, new Message.Append(1, at(0, 0), 1, List.of(entry(1, 1))))
                .poll();
        assertThatThrownBy(() -> harness.receive(N3, new Message.Append(2, at(0, 0), 1, List.of(entry(1, 2)))))
                .isInstanceOf(InvariantViolation.class);
    }

    /** An entry after those of the message may be of another leader, so the follower must not commit it yet. */
    @Test
    void theCommitIndexStopsAtTheEndOfTheMessage() {
        EngineHarness harness = new EngineHarness().having(2, 1, 1, 1).start();
        Ready<Message> ready = harness.receive(N2, new Message.Append(2, at(1, 1), 3, List.of()))
                .poll();
        assertThat(ready.progress().commitIndex()).isEqualTo(1);
    }

    @Test
    void proposalsAreSentInOneAppendToEachPeerBeforeTheWriteEnds() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.receive(N3, new Message.AppendAccepted(1, 1)).poll();
        Ready<Message> ready = harness.propose("a", "b").poll();
        assertThat(ready.persist()).isEqualTo(writes(command(2, "a"), command(3, "b")));
        Message append = new Message.Append(1, at(1, 1), 1, List.of(command(2, "a"), command(3, "b")));
        assertThat(ready.sendNow()).containsExactly(to(N2, append), to(N3, append));
    }

    @Test
    void theLeadersOwnCopyCountsOnlyWhenItIsDurable() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        Ready<Message> ready = harness.propose("a").poll();
        harness.receive(N2, new Message.AppendAccepted(1, 2));
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(1);
        harness.engine().persisted(ready.batch());
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(2);
    }

    @Test
    void twoFollowersCommitWithoutTheLeadersDisk() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a").poll();
        harness.receive(N2, new Message.AppendAccepted(1, 2)).receive(N3, new Message.AppendAccepted(1, 2));
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(2);
    }

    @Test
    void followersLearnACommitAtOnceWhenNothingElseIsToBeSent() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a").pollAndPersist();
        Ready<Message> ready =
                harness.receive(N2, new Message.AppendAccepted(1, 2)).poll();
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.CommitNotice(1, 2)));
    }

    @Test
    void aCommitIsNotSentAloneWhileEntriesAreInFlight() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a").pollAndPersist();
        harness.propose("b").pollAndPersist();
        Ready<Message> first =
                harness.receive(N2, new Message.AppendAccepted(1, 2)).poll();
        assertThat(first.progress().commitIndex()).isEqualTo(2);
        assertThat(first.sendNow()).isEmpty();
        Ready<Message> last =
                harness.receive(N2, new Message.AppendAccepted(1, 3)).poll();
        assertThat(last.sendNow()).containsExactly(to(N2, new Message.CommitNotice(1, 3)));
    }

    @Test
    void appendsContainTheCommitIndex() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a").pollAndPersist();
        Ready<Message> ready = harness.receive(N2, new Message.AppendAccepted(1, 2))
                .propose("b")
                .poll();
        assertThat(ready.sendNow())
                .containsExactly(to(N2, new Message.Append(1, at(2, 1), 2, List.of(command(3, "b")))));
    }

    @Test
    void aFullWindowStopsAppendsUntilAnAcknowledgement() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder()
                .inFlightMax(2, 1 << 20)
                .entriesBytesMax(1)
                .build();
        harness.leadCommitted();
        Ready<Message> ready = harness.propose("a", "b", "c").poll();
        assertThat(ready.sendNow()).filteredOn(send -> send.to().equals(N2)).hasSize(2);
        ready = harness.receive(N2, new Message.AppendAccepted(1, 2)).poll();
        assertThat(ready.sendNow())
                .containsExactly(to(N2, new Message.Append(1, at(3, 1), 1, List.of(command(4, "c")))));
    }

    @Test
    void aLateReplyDoesNotMakeAFailedPeerTheSuccessor() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.passTime(T / 5).engine().disconnected(N2);
        harness.receive(N2, new Message.HeartbeatReply(1, 0)).engine().transferLeadership(N2);
        assertThat(harness.poll().progress().successor()).isEmpty();
    }

    @Test
    void theWindowCountsBytesToo() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder()
                .inFlightMax(100, 40)
                .entriesBytesMax(1)
                .build();
        harness.leadCommitted();
        Ready<Message> ready = harness.propose("a", "b", "c").poll();
        assertThat(ready.sendNow()).filteredOn(send -> send.to().equals(N2)).hasSize(2);
    }

    @Test
    void aRejectionMovesTheProbeBackOverAWholeTerm() {
        EngineHarness harness = new EngineHarness().having(4, 1, 1, 4, 4, 4).lead();
        harness.pollAndPersist();
        Ready<Message> ready =
                harness.receive(N2, new Message.AppendRejected(5, 5, at(4, 2))).poll();
        assertThat(ready.sendNow())
                .containsExactly(to(
                        N2,
                        new Message.Append(
                                5, at(2, 1), 0, List.of(entry(3, 4), entry(4, 4), entry(5, 4), noop(6, 5)))));
    }

    @Test
    void aFollowerRequestsALostAppendAfterAHeartbeat() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a").pollAndPersist();
        harness.passTime(T / 10).poll();
        Ready<Message> ready =
                harness.receive(N2, new Message.HeartbeatReply(1, 0)).poll();
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.Append(1, at(2, 1), 1, List.of())));
        ready = harness.receive(N2, new Message.AppendRejected(1, 2, at(1, 1))).poll();
        assertThat(ready.sendNow())
                .containsExactly(to(N2, new Message.Append(1, at(1, 1), 1, List.of(command(2, "a")))));
    }

    /** Returns a leader that has sent the entries 2 to 4 to n2, and has sent them again because entry 2 was lost. */
    private static EngineHarness afterALostAppend() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        List.of("a", "b", "c").forEach(payload -> harness.propose(payload).pollAndPersist());
        assertThat(rejectAfterEntryOne(harness, 2))
                .containsExactly(to(
                        N2,
                        new Message.Append(
                                1, at(1, 1), 1, List.of(command(2, "a"), command(3, "b"), command(4, "c")))));
        return harness;
    }

    private static List<Ready.Send<Message>> rejectAfterEntryOne(EngineHarness harness, long previousIndex) {
        return harness.receive(N2, new Message.AppendRejected(1, previousIndex, at(1, 1)))
                .poll()
                .sendNow();
    }

    @Test
    void newEntriesDoNotWaitForTheAnswerToRepeatedOnes() {
        assertThat(afterALostAppend().propose("d").poll().sendNow())
                .containsExactly(to(N2, new Message.Append(1, at(4, 1), 1, List.of(command(5, "d")))));
    }

    @Test
    void allRejectionsOfOneGapRepeatTheEntriesOnce() {
        EngineHarness harness = afterALostAppend();
        assertThat(rejectAfterEntryOne(harness, 3)).isEmpty();
        assertThat(harness.propose("d").poll().sendNow()).hasSize(1);
    }

    @Test
    void aLateRejectionRepeatsNothingAfterAHeartbeat() {
        EngineHarness harness = afterALostAppend();
        harness.passTime(T / 10).poll();
        harness.receive(N2, new Message.HeartbeatReply(1, 0)).poll();
        assertThat(rejectAfterEntryOne(harness, 3)).isEmpty();
    }

    @Test
    void afterALossTheWindowGrowsWithTheAcknowledgements() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        for (int i = 0; i < 8; i++) {
            harness.propose("x".repeat(300_000)).pollAndPersist();
        }
        assertThat(rejectAfterEntryOne(harness, 2)).hasSize(1);
        assertThat(harness.receive(N2, new Message.AppendAccepted(1, 2)).poll().sendNow())
                .hasSize(2);
    }

    @Test
    void aPeerThatAlsoMissesTheRepeatedEntriesGetsOnlyAProbe() {
        EngineHarness harness = afterALostAppend();
        harness.propose("d").pollAndPersist();
        assertThat(rejectAfterEntryOne(harness, 4)).hasSize(1);
        assertThat(harness.propose("e").poll().sendNow()).isEmpty();
    }

    @Test
    void aHeartbeatRevealsTheLossOfAWholeRepeatedWindow() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder()
                .inFlightMax(2, 1 << 20)
                .entriesBytesMax(2L * command(2, "a").size())
                .build();
        harness.leadCommitted().propose("a", "b", "c", "d").pollAndPersist();
        assertThat(rejectAfterEntryOne(harness, 3)).hasSize(2);
        harness.passTime(T / 10).poll();
        assertThat(harness.receive(N2, new Message.HeartbeatReply(1, 0)).poll().sendNow())
                .containsExactly(to(N2, new Message.Append(1, at(5, 1), 1, List.of())));
        assertThat(rejectAfterEntryOne(harness, 5)).hasSize(1);
    }

    @Test
    void lostAppendsDoNotOpenTheWindowOfAPeerThatAcknowledgesNothing() {
        long size = command(2, "a").size();
        assertThat(entriesTakenWithoutAcknowledgement(8, 1 << 20)).isEqualTo(8);
        assertThat(entriesTakenWithoutAcknowledgement(1000, 8 * size)).isEqualTo(8);
    }

    /** Returns how many of 100 entries n2 receives while its disk hangs and every sixth append is lost. */
    private static long entriesTakenWithoutAcknowledgement(int messagesMax, long bytesMax) {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder()
                .inFlightMax(messagesMax, bytesMax)
                .entriesBytesMax(command(2, "a").size())
                .build();
        harness.leadCommitted();
        long last = 1;
        int appends = 0;
        for (int i = 0; i < 100; i++) {
            for (Ready.Send<Message> send :
                    harness.propose("a").pollAndPersist().sendNow()) {
                if (send.to().equals(N2) && send.message() instanceof Message.Append append && ++appends % 6 != 0) {
                    long previous = append.previous().index();
                    if (previous > last) {
                        harness.receive(N2, new Message.AppendRejected(1, previous, at(last, 1)));
                    } else {
                        last = Math.max(last, append.lastIndex());
                    }
                }
            }
        }
        return last - 1;
    }

    @Test
    void heartbeatsCommitOnlyEntriesThatThePeerIsKnownToHave() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        Ready<Message> ready = harness.passTime(T / 10).poll();
        assertThat(ready.sendNow())
                .containsExactly(to(N2, new Message.Heartbeat(1, 1, 0)), to(N3, new Message.Heartbeat(1, 0, 0)));
    }

    @Test
    void aPollWithoutInputHasNoOutput() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        assertNothingDue(harness.poll());
        assertThat(harness.poll().progress()).isSameAs(harness.poll().progress());
    }

    @Test
    void aFollowerRefusesProposals() {
        assertThat(new EngineHarness()
                        .start()
                        .propose("a", "b")
                        .poll()
                        .progress()
                        .refused())
                .containsExactly(1L, 2L);
    }

    @Test
    void anAcknowledgementBeyondTheLogIsImpossible() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        assertThatThrownBy(() -> harness.receive(N2, new Message.AppendAccepted(1, 9)))
                .isInstanceOf(InvariantViolation.class);
    }

    /** The disk lost entries that it had acknowledged. The replica must stop. */
    @Test
    void aCommitBeyondTheLogIsImpossible() {
        EngineHarness harness = new EngineHarness().having(1).start();
        assertThatThrownBy(() -> harness.receive(N2, new Message.Heartbeat(1, 3, 0)))
                .isInstanceOf(InvariantViolation.class);
    }

    @Test
    void aLearnerGetsTheLogAndIsNotCounted() {
        Membership membership =
                new Membership(new java.util.TreeSet<>(List.of(N1, N2)), new java.util.TreeSet<>(List.of(N3)));
        EngineHarness harness = new EngineHarness(membership).lead();
        Ready<Message> ready = harness.pollAndPersist();
        assertThat(ready.sendNow()).extracting(Ready.Send::to).containsExactly(N2, N3);
        harness.receive(N3, new Message.AppendAccepted(1, 1));
        assertThat(harness.poll().progress().commitIndex()).isZero();
        harness.receive(N2, new Message.AppendAccepted(1, 1));
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(1);
    }

    /** The same index is written twice. The late report of the first write does not acknowledge the second one. */
    @Test
    void aLateWriteOfAnOverwrittenSuffixAcknowledgesNothing() {
        MemoryLog stored = new MemoryLog();
        RaftLog log = new RaftLog(stored);
        log.append(entry(1, 1));
        log.append(entry(2, 1));
        stored.apply(log.drain(Optional.empty()));
        log.written(1);
        log.truncateFrom(2);
        log.append(entry(2, 2));
        log.append(entry(3, 2));
        stored.apply(log.drain(Optional.empty()));
        log.written(2);
        log.persisted(1);
        assertThat(log.durableIndex()).isEqualTo(1);
        log.persisted(2);
        assertThat(log.durableIndex()).isEqualTo(3);
        assertThat(stored.toString()).isEqualTo("0.0| 1.1 2.2 3.2");
    }
}
