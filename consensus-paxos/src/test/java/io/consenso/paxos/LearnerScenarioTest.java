// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.accept;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnReply;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.meta;
import static io.consenso.paxos.EngineHarness.noop;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.LogPosition;
import io.consenso.Role;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress.Fetch;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests learning, catching up and snapshots with scenarios in which other implementations had bugs. */
class LearnerScenarioTest {
    private static final long OLD = ballot(1, 2);
    private static final long NEW = ballot(2, 3);

    /** The record of the replica was not chosen; another value was. */
    @Test
    void p05_aWatermarkDoesNotCoverARecordOfAnotherBallot() {
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, OLD, "lost")).start();
        Ready<Message> ready =
                harness.receive(N3, new Message.Heartbeat(NEW, 1, 1)).pollAndPersist();
        assertThat(ready.progress().commitIndex()).isZero();
        assertThat(sent(ready, N3, Message.LearnRequest.class))
                .containsExactly(learnRequest(1, 1, new Message.Run(1, 1, OLD)));
        harness.receive(N3, learnReply(1, entry(1, NEW, "won")));
        assertThat(harness.chosen()).isEqualTo(1);
        assertThat(harness.log.all()).containsExactly(entry(1, NEW, "won"));
    }

    @Test
    void p05_aWatermarkCoversTheRecordsOfItsOwnBallot() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N3, accept(NEW, 0, entry(1, NEW, "a"), entry(2, NEW, "b"), entry(4, NEW, "d")));
        harness.receive(N3, new Message.Chosen(NEW, 4));
        assertThat(harness.chosen()).isEqualTo(2);
    }

    /** The watermark of an earlier leader is valid only for records of that leader's ballot. */
    @Test
    void p05_aWatermarkIsValidForOneBallotOnly() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.Heartbeat(OLD, 5, 1));
        harness.receive(N3, accept(NEW, 0, entry(1, NEW, "a")));
        assertThat(harness.chosen()).isZero();
        harness.receive(N3, new Message.Heartbeat(NEW, 1, 1));
        assertThat(harness.chosen()).isEqualTo(1);
    }

    @Test
    void p05_aValueIsNotSentWhenTheBallotsAreEqual() {
        EngineHarness knowing = new EngineHarness()
                .knowing(OLD, 3, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, NEW, "c"))
                .start();
        Ready<Message> reply = knowing.receive(N3, learnRequest(1, 3, new Message.Run(1, 3, OLD)))
                .poll();
        assertThat(sent(reply, N3, Message.LearnReply.class))
                .containsExactly(new Message.LearnReply(
                        3, List.of(new Message.Run(1, 2, OLD)), List.of(entry(3, NEW, "c")), false));
        EngineHarness asking = new EngineHarness()
                .having(OLD, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "lost"))
                .start();
        asking.receive(N2, sent(reply, N3, Message.LearnReply.class).getFirst());
        assertThat(asking.chosen()).isEqualTo(3);
        assertThat(asking.log.all()).containsExactly(entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, NEW, "c"));
    }

    /** The replica has voted again in this slot since it sent the request. */
    @Test
    void p05_anAnswerThatARecordIsChosenIsValidForItsBallotOnly() {
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, OLD, "a")).start();
        harness.receive(N3, accept(NEW, 0, entry(1, NEW, "a")));
        harness.receive(N2, new Message.LearnReply(1, List.of(new Message.Run(1, 1, OLD)), List.of(), false));
        assertThat(harness.chosen()).isZero();
        harness.receive(N2, learnReply(1, entry(1, OLD, "a")));
        assertThat(harness.chosen()).isEqualTo(1);
        assertThat(harness.log.epochAt(1)).hasValue(NEW);
    }

    /** Source: frankenpaxos, commit 07badafb. */
    @Test
    void p08_aGapIsRequestedAfterATimeout() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N3, accept(NEW, 0, entry(2, NEW, "b")));
        Ready<Message> early =
                harness.receive(N3, new Message.Heartbeat(NEW, 2, 1)).pollAndPersist();
        assertThat(sent(early, N3, Message.LearnRequest.class)).isEmpty();
        assertThat(early.wakeAtNanos()).isEqualTo(harness.now + T / 32);
        Ready<Message> late = harness.passTime(T / 32).poll();
        assertThat(sent(late, N3, Message.LearnRequest.class))
                .containsExactly(learnRequest(1, 2, new Message.Run(2, 2, NEW)));
    }

    /** The first gap is filled just before its timeout ends. Then the next gap opens. */
    @Test
    void p08_everyGapHasItsOwnTimeout() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N3, accept(NEW, 0, entry(2, NEW, "b")));
        harness.receive(N3, new Message.Heartbeat(NEW, 2, 1)).pollAndPersist();
        harness.passTime(T / 40).receive(N3, accept(NEW, 4, entry(1, NEW, "a"), entry(4, NEW, "d")));
        assertThat(harness.chosen()).isEqualTo(2);
        Ready<Message> whenTheFirstWasDue = harness.passTime(T / 32 - T / 40).poll();
        assertThat(sent(whenTheFirstWasDue, N3, Message.LearnRequest.class)).isEmpty();
        Ready<Message> whenTheSecondIs = harness.passTime(T / 40).poll();
        assertThat(sent(whenTheSecondIs, N3, Message.LearnRequest.class))
                .extracting(Message.LearnRequest::first)
                .containsExactly(3L);
    }

    /**
     * The runtime does not drop answers while the disk is busy. So a replica must not request more than its disk can
     * write.
     */
    @Test
    void aReplicaRequestsMoreOnlyAfterItHasStoredTheLastAnswer() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N3, new Message.Heartbeat(NEW, 4, 1)).pollAndPersist();
        harness.passTime(T / 32).pollAndPersist();
        Ready<Message> storing =
                harness.receive(N3, learnReply(4, entry(1, NEW, "a"))).poll();
        assertThat(sent(storing, N3, Message.LearnRequest.class)).isEmpty();
        assertThat(sent(harness.passTime(10 * T).poll(), N3, Message.LearnRequest.class))
                .isEmpty();
        harness.engine().persisted(storing.batch());
        assertThat(sent(harness.poll(), N3, Message.LearnRequest.class))
                .extracting(Message.LearnRequest::first)
                .containsExactly(2L);
    }

    /** A later candidate needs the record as evidence, with the ballot of the vote. */
    @Test
    void p12_learningNeverDecreasesTheBallotOfAVote() {
        long high = ballot(5, 3);
        EngineHarness harness =
                new EngineHarness().having(high, entry(2, high, "b")).start();
        harness.receive(N2, learnReply(2, entry(2, OLD, "b"))).pollAndPersist();
        assertThat(harness.log.epochAt(2)).hasValue(high);
        Ready<Message> ready =
                harness.receive(N2, new Message.Prepare(ballot(6, 2), 1)).poll();
        assertThat(sent(ready, N2, Message.Promise.class))
                .containsExactly(new Message.Promise(
                        ballot(6, 2), 0, 1, Long.MAX_VALUE, List.of(entry(2, high, "b")), List.of()));
        harness.receive(N2, learnReply(1, entry(1, OLD, "a")));
        assertThat(harness.chosen()).isEqualTo(2);
    }

    @Test
    void p12_aLearnedValueThatContradictsALaterVoteStopsTheReplica() {
        long high = ballot(5, 3);
        EngineHarness harness =
                new EngineHarness().having(high, entry(1, high, "b")).start();
        assertThatThrownBy(() -> harness.receive(N2, learnReply(1, entry(1, OLD, "a"))))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("differs from the record");
    }

    /** A replica that holds a record has promised its ballot, even if it learned the record. */
    @Test
    void p12_aLearnedRecordIsAPromiseToo() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, learnReply(1, entry(1, NEW, "a"))).pollAndPersist();
        assertThat(harness.hardState().promised()).isEqualTo(NEW);
        Ready<Message> ready =
                harness.receive(N2, accept(OLD, 1, entry(2, OLD, "b"))).poll();
        assertThat(sent(ready, N2, Message.Nack.class)).containsExactly(new Message.Nack(OLD, NEW, 1));
    }

    /** Source: PhxPaxos issue 196. */
    @Test
    void p13_anInstalledSnapshotLeavesThePromiseAndTheVotesAboveIt() {
        long promised = ballot(4, 2);
        EngineHarness harness = new EngineHarness()
                .having(promised, entry(1, OLD, "a"), entry(3, OLD, "c"), entry(4, NEW, "d"), entry(6, OLD, "f"))
                .start();
        harness.engine().snapshotInstalled(meta(3, NEW));
        assertThat(harness.chosen()).isEqualTo(3);
        assertThat(harness.log.floor()).isEqualTo(new LogPosition(3, NEW));
        assertThat(harness.log.all()).containsExactly(entry(4, NEW, "d"), entry(6, OLD, "f"));
        assertThat(harness.hardState().promised()).isEqualTo(promised);
        Ready<Message> ready =
                harness.receive(N3, new Message.Prepare(ballot(5, 3), 1)).poll();
        assertThat(sent(ready, N3, Message.Promise.class))
                .containsExactly(new Message.Promise(
                        ballot(5, 3),
                        3,
                        1,
                        Long.MAX_VALUE,
                        List.of(entry(4, NEW, "d"), entry(6, OLD, "f")),
                        List.of()));
    }

    /** The offer answers a request that this replica sent before its restart. */
    @Test
    void afterASnapshotThatItDidNotRequestAReplicaRequestsTheNextEntries() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.SnapshotOffer(5, meta(3, OLD))).poll();
        harness.engine().snapshotInstalled(meta(3, OLD));
        assertThat(sent(harness.poll(), N2, Message.LearnRequest.class)).containsExactly(learnRequest(4, 5));
    }

    @Test
    void p13_aSnapshotOfAHigherBallotIsAPromise() {
        EngineHarness harness = new EngineHarness().having(OLD).start();
        harness.engine().snapshotInstalled(meta(3, ballot(7, 3)));
        assertThat(harness.pollAndPersist().progress().epoch()).isEqualTo(ballot(7, 3));
        assertThat(harness.hardState().promised()).isEqualTo(ballot(7, 3));
    }

    @Test
    void p13_recordsThatASnapshotCoversAreNotWrittenAgain() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, accept(OLD, 0, entry(2, OLD, "b"))).pollAndPersist();
        harness.engine().snapshotInstalled(meta(3, OLD));
        harness.pollAndPersist();
        harness.receive(N2, accept(OLD, 0, entry(1, OLD, "a"), entry(3, OLD, "c"), entry(4, OLD, "d")));
        assertThat(harness.pollAndPersist().persist().entries()).containsExactly(entry(4, OLD, "d"));
        assertThat(harness.log.all()).containsExactly(entry(4, OLD, "d"));
    }

    /** Its own proposals in these slots may have lost. Its watermark would report them as chosen. */
    @Test
    void p13_aLeaderThatInstallsASnapshotStepsDownBeforeItSendsAnything() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("a", "b").pollAndPersist();
        harness.engine().snapshotInstalled(meta(2, OLD));
        harness.receive(N2, accepted(harness.ballot(), 1, 2));
        Ready<Message> ready = harness.poll();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(ready.progress().commitIndex()).isEqualTo(2);
        assertThat(sent(ready)).isEmpty();
    }

    @Test
    void p13_anOutdatedSnapshotChangesNothing() {
        EngineHarness harness = new EngineHarness()
                .knowing(OLD, 3, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"))
                .start();
        harness.engine().snapshotInstalled(meta(2, OLD));
        assertThat(harness.chosen()).isEqualTo(3);
        assertThat(harness.log.all()).hasSize(3);
    }

    /**
     * The leader and other replicas hold its proposal in slot 1. The leader learns that another value was chosen there.
     * If it sent a watermark above slot 1, the others would take the proposal for chosen.
     */
    @Test
    void p15_aLeaderWhoseProposalLostStepsDownBeforeItSendsAnything() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("lost").pollAndPersist();
        long own = harness.ballot();
        long higher = ballot(2, 3);
        harness.receive(N3, learnReply(2, entry(1, higher, "won"), noop(2, higher)));
        Ready<Message> ready = harness.propose("late").pollAndPersist();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(ready.progress().commitIndex()).isEqualTo(2);
        assertThat(ready.progress().refused()).hasSize(1);
        assertThat(sent(ready)).isEmpty();
        assertThat(harness.log.all()).containsExactly(entry(1, higher, "won"), noop(2, higher));
        harness.receive(N2, accepted(own, 1));
        assertThat(sent(harness.passTime(T / 5).poll())).isEmpty();
    }

    /** The value was chosen under an earlier ballot, so the leader has proposed the same value. */
    @Test
    void p15_aLeaderThatLearnsItsOwnProposalRemainsLeader() {
        EngineHarness harness = new EngineHarness().start();
        harness.having(ballot(3, 3));
        harness.start().prepare();
        harness.promised(N2, 0, entry(1, OLD, "a")).pollAndPersist();
        harness.receive(N3, learnReply(1, entry(1, OLD, "a")));
        Ready<Message> ready = harness.propose("b").pollAndPersist();
        assertThat(ready.progress().role()).isEqualTo(Role.LEADER);
        assertThat(ready.progress().commitIndex()).isEqualTo(1);
        assertThat(proposed(ready, N2)).containsExactly(entry(2, harness.ballot(), "b"));
    }

    /** Source: OmniPaxos issue 131. */
    @Test
    void p27_theLogIsCompactedAsFarAsAllowedAndNeverBeyondTheSnapshot() {
        EngineHarness harness = new EngineHarness()
                .knowing(OLD, 3, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, NEW, "c"), entry(4, NEW, "d"))
                .start();
        harness.engine().snapshotTaken(meta(2, OLD), 1);
        assertThat(harness.poll().persist().compactTo()).contains(new LogPosition(1, OLD));
        harness.engine().snapshotTaken(meta(3, NEW), 9);
        assertThat(harness.poll().persist().compactTo()).contains(new LogPosition(3, NEW));
        harness.engine().snapshotTaken(meta(3, NEW), 1);
        assertThat(harness.poll().persist().isEmpty()).isTrue();
        assertThat(harness.log.all()).containsExactly(entry(4, NEW, "d"));
        assertThatThrownBy(() -> harness.engine().snapshotTaken(meta(4, NEW), 4))
                .isInstanceOf(InvariantViolation.class);
    }

    @Test
    void aSnapshotStoresTheWatermarkEvenIfItCompactsNothing() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, accept(OLD, 0, entry(1, OLD, "a"))).pollAndPersist();
        harness.engine().committedElsewhere(new LogPosition(1, OLD));
        assertThat(harness.pollAndPersist().persist().isEmpty()).isTrue();
        harness.engine().snapshotTaken(meta(1, OLD), 0);
        harness.pollAndPersist();
        assertThat(harness.hardState().watermark()).isOne();
    }

    @Test
    void aReplicaThatWillStopStoresEachNewWatermark() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, accept(OLD, 0, entry(1, OLD, "a"), entry(2, OLD, "b")))
                .pollAndPersist();
        harness.engine().resign();
        for (long slot = 1; slot <= 2; slot++) {
            assertThat(harness.pollAndPersist().persist().isEmpty()).isTrue();
            harness.engine().committedElsewhere(new LogPosition(slot, OLD));
            harness.pollAndPersist();
            assertThat(harness.hardState().watermark()).isEqualTo(slot);
        }
    }

    @Test
    void p27_aRequestForCompactedEntriesIsAnsweredWithASnapshotOffer() {
        EngineHarness harness = new EngineHarness()
                .knowing(OLD, 2, entry(1, OLD, "a"), entry(2, OLD, "b"))
                .start();
        harness.engine().snapshotTaken(meta(2, OLD), 1);
        harness.pollAndPersist();
        assertThat(sent(harness.receive(N3, learnRequest(1, 2)).poll()))
                .containsExactly(new Ready.Send<>(N3, new Message.SnapshotOffer(2, meta(2, OLD))));
        assertThat(sent(harness.receive(N3, learnRequest(2, 2)).poll()))
                .containsExactly(new Ready.Send<>(N3, learnReply(2, entry(2, OLD, "b"))));
    }

    /** A replica with a full disk could not store a snapshot. */
    @Test
    void aPeerThatHasTheLastCompactedRecordNeedsNoSnapshot() {
        EngineHarness harness = new EngineHarness()
                .knowing(OLD, 3, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"))
                .start();
        harness.engine().snapshotTaken(meta(2, OLD), 2);
        harness.pollAndPersist();
        Message.Run same = new Message.Run(2, 2, OLD);
        assertThat(sent(harness.receive(N3, learnRequest(2, 3, same)).poll()))
                .containsExactly(new Ready.Send<>(
                        N3, new Message.LearnReply(3, List.of(same), List.of(entry(3, OLD, "c")), false)));
        for (Message request : List.of(
                learnRequest(2, 3, new Message.Run(2, 2, NEW)), learnRequest(1, 3, new Message.Run(1, 2, OLD)))) {
            assertThat(sent(harness.receive(N3, request).poll()))
                    .containsExactly(new Ready.Send<>(N3, new Message.SnapshotOffer(3, meta(2, OLD))));
        }
    }

    /** After a restart, no peer could confirm these records if all have compacted them. */
    @Test
    void anIdleFollowerStoresThatItsLastRecordsAreChosen() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N3, accept(NEW, 0, entry(1, NEW, "a"), entry(2, NEW, "b")))
                .pollAndPersist();
        Message heartbeat = new Message.Heartbeat(NEW, 2, 2);
        assertThat(harness.receive(N3, heartbeat).poll().persist().isEmpty()).isTrue();
        harness.passTime(PaxosOptions.defaults().heartbeatInterval().toNanos());
        assertThat(harness.receive(N3, heartbeat).pollAndPersist().persist().hardState())
                .hasValueSatisfying(
                        state -> assertThat(HardState.decode(state).watermark()).isEqualTo(2));
    }

    /**
     * The replica crashed between the snapshot and the compaction. The log may contain lost votes below the snapshot,
     * and valid votes above it. Source: PhxPaxos issue 33.
     */
    @Test
    void p28_aSnapshotAheadOfTheLogAtStartReplacesWhatIsBelowItOnly() {
        EngineHarness harness =
                new EngineHarness().knowing(NEW, 1, entry(1, OLD, "a"), entry(2, OLD, "lost"), entry(6, NEW, "f"));
        harness.snapshot = Optional.of(meta(4, NEW));
        assertThat(harness.start().chosen()).isEqualTo(4);
        assertThat(harness.log.floor()).isEqualTo(new LogPosition(4, NEW));
        assertThat(harness.log.all()).containsExactly(entry(6, NEW, "f"));
    }

    @Test
    void p28_aSnapshotBehindTheLogAtStartReplacesNothing() {
        EngineHarness harness =
                new EngineHarness().knowing(OLD, 3, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"));
        harness.snapshot = Optional.of(meta(2, OLD));
        assertThat(harness.start().chosen()).isEqualTo(3);
        assertThat(harness.log.all()).hasSize(3);
    }

    /**
     * After a crash, the stored watermark may be higher than the records. It covers only the records before the first
     * gap.
     */
    @Test
    void p28_aStoredWatermarkCoversRecordsUpToTheFirstGap() {
        EngineHarness harness =
                new EngineHarness().knowing(OLD, 5, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(4, OLD, "d"));
        assertThat(harness.start().chosen()).isEqualTo(2);
    }

    /**
     * The watermark is written together with the records that it covers. So it never covers a vote that a learned
     * record has replaced.
     */
    @Test
    void p28_theStoredWatermarkCoversOnlyRecordsOnDisk() {
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, OLD, "lost")).start();
        Ready<Message> ready =
                harness.receive(N3, new Message.Heartbeat(NEW, 2, 1)).poll();
        assertThat(harness.hardState().watermark()).isZero();
        assertThat(ready.persist().entries()).isEmpty();
        ready = harness.receive(N3, learnReply(2, entry(1, NEW, "won"), entry(2, NEW, "b")))
                .poll();
        assertThat(ready.persist().entries()).containsExactly(entry(1, NEW, "won"), entry(2, NEW, "b"));
        assertThat(ready.persist().hardState().map(HardState::decode))
                .hasValueSatisfying(state -> assertThat(state.watermark()).isLessThanOrEqualTo(2));
        assertThat(harness.start().chosen()).isEqualTo(2);
        assertThat(harness.log.all()).containsExactly(entry(1, NEW, "won"), entry(2, NEW, "b"));
    }

    /** Source: Neo4j pull request 2090. */
    @Test
    void p35_aReplicaAsksAnotherPeerWhenTheAskedOneCrashes() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 3, 3)).receive(N3, new Message.ReadProbeReply(1, 3, 3));
        harness.poll();
        Ready<Message> first = harness.passTime(T / 32).poll();
        assertThat(sent(first, N2, Message.LearnRequest.class)).hasSize(1);
        harness.engine().disconnected(N2);
        Ready<Message> next = harness.poll();
        assertThat(sent(next, N3, Message.LearnRequest.class)).hasSize(1);
        assertThat(sent(next, N2, Message.LearnRequest.class)).isEmpty();
    }

    @Test
    void p35_aReplicaAsksAnotherPeerWhenTheAskedOneDoesNotAnswer() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 3, 3)).receive(N3, new Message.ReadProbeReply(1, 3, 3));
        harness.poll();
        assertThat(sent(harness.passTime(T / 32).poll(), N2, Message.LearnRequest.class))
                .hasSize(1);
        assertThat(sent(harness.passTime(T / 4).poll())).isEmpty();
        assertThat(sent(harness.passTime(T / 4).poll(), N3, Message.LearnRequest.class))
                .hasSize(1);
    }

    @Test
    void p35_aSnapshotIsFetchedFromAnotherPeerWhenItsSourceLosesItsStorage() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 3, 3)).receive(N3, new Message.ReadProbeReply(1, 3, 3));
        harness.poll();
        harness.passTime(T / 32).poll();
        harness.receive(N2, new Message.SnapshotOffer(3, meta(3, OLD))).poll();
        harness.engine().forgotten(N2);
        assertThat(harness.poll().progress().fetch()).isEmpty();
        Ready<Message> next = harness.passTime(T).poll();
        assertThat(sent(next, N3, Message.LearnRequest.class)).containsExactly(learnRequest(1, 3));
        assertThat(sent(next, N2, Message.LearnRequest.class)).isEmpty();
    }

    /**
     * When the peer that offered a snapshot fails, the replica stops fetching it. The next peer may have the snapshot
     * or the log.
     */
    @Test
    void p35_aSnapshotIsFetchedFromAnotherPeerOnlyWhenItsSourceFails() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 3, 3)).receive(N3, new Message.ReadProbeReply(1, 3, 3));
        harness.poll();
        assertThat(sent(harness.passTime(T / 32).poll(), N2, Message.LearnRequest.class))
                .hasSize(1);
        harness.receive(N2, new Message.SnapshotOffer(3, meta(3, OLD)));
        assertThat(harness.poll().progress().fetch()).contains(new Fetch(N2, meta(3, OLD)));
        harness.engine().disconnected(N2);
        harness.receive(N3, new Message.SnapshotOffer(3, meta(3, OLD)));
        assertThat(harness.poll().progress().fetch()).contains(new Fetch(N2, meta(3, OLD)));
        harness.engine().fetchFailed(new Fetch(N2, meta(3, OLD)));
        Ready<Message> next = harness.poll();
        assertThat(next.progress().fetch()).isEmpty();
        assertThat(sent(next, N3, Message.LearnRequest.class)).hasSize(1);
        harness.receive(N3, new Message.SnapshotOffer(3, meta(3, OLD)));
        assertThat(harness.poll().progress().fetch()).contains(new Fetch(N3, meta(3, OLD)));
    }
}
