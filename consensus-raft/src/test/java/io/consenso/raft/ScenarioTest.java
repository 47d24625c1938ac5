// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.entry;
import static io.consenso.raft.EngineHarness.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.LogPosition;
import io.consenso.Role;
import io.consenso.engine.Ready;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests elections, commits and replication with scenarios in which other implementations had bugs. {@link
 * SnapshotScenarioTest} and {@link ReadScenarioTest} test snapshots and reads.
 */
class ScenarioTest {
    /** Extended paper, figure 2: "respond to RPCs after updating stable storage". */
    @Test
    void r01_termAndVoteAreDurableBeforeTheyAreSent() {
        EngineCluster<Message> cluster = RaftClusters.started(3);
        cluster.disksInstant(false);
        EngineReplica<Message> candidate = cluster.n(1);
        cluster.advance(2 * T);
        candidate.tick();
        cluster.deliver(candidate, cluster.n(2), Message.RequestPreVote.class);
        cluster.deliver(cluster.n(2), candidate, Message.PreVoteReply.class);
        assertThat(cluster.find(candidate, cluster.n(2), Message.RequestVote.class))
                .isEmpty();
        candidate.finishWrite();
        cluster.deliver(candidate, cluster.n(2), Message.RequestVote.class);
        assertThat(cluster.find(cluster.n(2), candidate, Message.VoteReply.class))
                .isEmpty();
        cluster.n(2).finishWrite();
        cluster.deliver(cluster.n(2), candidate, Message.VoteReply.class);
        assertThat(candidate.isLeader()).isTrue();
    }

    @Test
    void r02_termAndVoteAreOneRecordInOneWrite() {
        EngineHarness harness = new EngineHarness().having(3).start();
        Ready<Message> ready =
                harness.receive(N2, new Message.RequestVote(8, at(0, 0))).poll();
        assertThat(ready.persist().hardState().map(HardState::decode)).contains(new HardState(8, Optional.of(N2)));
        assertThat(harness.poll().persist()).isEqualTo(Log.Batch.EMPTY);
    }

    /**
     * The runtime halts after a failed write. Until then, the engine must not count its vote, even if it is polled
     * again.
     */
    @Test
    void r03_aVoteThatIsNeverReportedDurableIsNeverCounted() {
        EngineCluster<Message> cluster = RaftClusters.started(3);
        cluster.disksInstant(false);
        cluster.n(2).input(engine -> engine.receive(N1, new Message.RequestVote(1, LogPosition.ZERO)));
        cluster.n(2).input(engine -> engine.receive(N1, new Message.RequestVote(1, LogPosition.ZERO)));
        assertThat(cluster.network()).isEmpty();
        cluster.n(2).crash(0);
        cluster.n(2).start();
        cluster.n(2).input(engine -> engine.receive(N3, new Message.RequestVote(1, LogPosition.ZERO)));
        cluster.n(2).finishWrites();
        assertThat(cluster.network()).containsExactly(new Envelope<>(N2, N3, new Message.VoteReply(1, true)));
    }

    /** Section 3.6.2, figure 3.7: in step (c) a majority has the entry of term 2. Step (d) may still overwrite it. */
    @Test
    void r04_figure8_anEntryOfAnEarlierTermIsNotCommittedByCounting() {
        EngineHarness harness = new EngineHarness().having(3, 1, 2).lead();
        harness.pollAndPersist();
        harness.receive(N2, new Message.AppendAccepted(4, 2)).receive(N3, new Message.AppendAccepted(4, 2));
        assertThat(harness.poll().progress().commitIndex()).isZero();
        harness.receive(N2, new Message.AppendAccepted(4, 3));
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(3);
    }

    /** Section 9.6. */
    @Test
    void r05_aServerThatReturnsFromAPartitionDoesNotDeposeTheLeader() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        long term = cluster.n(1).epoch();
        cluster.isolate(cluster.n(3));
        cluster.run(20 * T);
        cluster.runUntil(() -> cluster.n(3).wakeAt() - cluster.now() < T / 20);
        cluster.heal();
        // Its log is up to date, and its timeout ends before the leader reaches it.
        cluster.now(cluster.n(3).wakeAt());
        cluster.n(3).tick();
        cluster.settle();
        cluster.run(3 * T);
        cluster.n(1).propose("a");
        cluster.run(T);
        assertThat(cluster.n(1).isLeader()).isTrue();
        assertThat(cluster.replicas()).allMatch(replica -> replica.epoch() == term);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a");
    }

    /**
     * The longest log has the lowest term, and the shortest log has the highest term. The group must still elect a
     * leader.
     */
    @Test
    void r06_preVoteWithStaleAndMixedTermsStillElects() {
        EngineCluster<Message> cluster = RaftClusters.of(3, 6);
        prepare(cluster.n(1), 2, entry(1, 1), entry(2, 2));
        prepare(cluster.n(2), 9, entry(1, 1));
        prepare(cluster.n(3), 50);
        cluster.replicas().forEach(EngineReplica::start);
        cluster.runUntil(() -> cluster.replicas().stream().allMatch(replica -> replica.commit() == 3));
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
    }

    private static void prepare(EngineReplica<Message> replica, long term, io.consenso.spi.Entry... entries) {
        replica.having(Optional.of(new HardState(term, Optional.empty()).encode()), List.of(entries));
    }

    /**
     * A replica rejects its leader because its own term is higher. It reports its term, and the group continues in a
     * higher one.
     */
    @Test
    void r06_aReplicaWithAHigherTermRejoinsTheGroup() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(3).crash(0);
        prepare(cluster.n(3), 50);
        cluster.n(3).start();
        cluster.run(6 * T);
        assertThat(cluster.leaders()).hasSize(1);
        assertThat(cluster.replicas()).allMatch(replica -> replica.epoch() > 50);
    }

    @Test
    void r08_aLeaderThatReceivesNothingStepsDown() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.cut(cluster.n(2), cluster.n(1));
        cluster.cut(cluster.n(3), cluster.n(1));
        cluster.run(6 * T);
        assertThat(cluster.leaders()).hasSize(1).doesNotContain(cluster.n(1));
    }

    @Test
    void r08_aFollowerThatReceivesNothingDoesNotDeposeTheLeader() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        long term = cluster.n(1).epoch();
        cluster.cut(cluster.n(1), cluster.n(3));
        cluster.cut(cluster.n(2), cluster.n(3));
        cluster.run(6 * T);
        assertThat(cluster.n(1).isLeader()).isTrue();
        assertThat(cluster.n(1).epoch()).isEqualTo(term);
    }

    /** Only n3 still reaches a majority, and it is not the leader when the links fail. */
    @Test
    void r09_theHubOfAStarBecomesLeader() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(5);
        for (int i = 1; i <= 5; i++) {
            for (int j = i + 1; j <= 5; j++) {
                if (i != 3 && j != 3) {
                    cluster.cutBoth(cluster.n(i), cluster.n(j));
                }
            }
        }
        cluster.runUntil(() -> cluster.n(3).isLeader());
        cluster.n(3).propose("a");
        cluster.run(T);
        assertThat(cluster.replicas())
                .allMatch(replica -> replica.appliedPayloads().contains("a"));
    }

    @Test
    void r15_anAnsweredHeartbeatDoesNotAcknowledgeEntries() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a").pollAndPersist();
        for (int i = 0; i < 5; i++) {
            harness.passTime(T / 10)
                    .receive(N2, new Message.HeartbeatReply(1, 0))
                    .receive(N3, new Message.HeartbeatReply(1, 0));
        }
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(1);
    }

    @Test
    void r16_lateRepeatedAndReorderedAnswersDoNotDecreaseTheNextIndex() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("a", "b", "c").pollAndPersist();
        harness.receive(N2, new Message.AppendAccepted(1, 4)).poll();
        harness.receive(N2, new Message.AppendAccepted(1, 4))
                .receive(N2, new Message.AppendAccepted(1, 2))
                .receive(N2, new Message.AppendRejected(1, 3, at(1, 1)))
                .receive(N2, new Message.AppendRejected(1, 4, at(0, 0)));
        assertThat(harness.poll().sendNow()).isEmpty();
        Ready<Message> ready = harness.propose("d").poll();
        assertThat(ready.sendNow())
                .filteredOn(send -> send.to().equals(N2))
                .singleElement()
                .satisfies(send -> {
                    assertThat(((Message.Append) send.message()).previous()).isEqualTo(at(4, 1));
                });
        assertThat(ready.progress().commitIndex()).isEqualTo(4);
        // The leader still sends entries without waiting. A probe would wait for an answer first.
        assertThat(harness.propose("e").poll().sendNow())
                .extracting(Ready.Send::to)
                .contains(N2);
    }

    @Test
    void r16_answersOfAnEarlierTermAreIgnored() {
        EngineHarness harness = new EngineHarness().having(4, 1, 1, 1).lead();
        harness.pollAndPersist();
        harness.receive(N2, new Message.AppendAccepted(4, 4)).receive(N3, new Message.AppendRejected(4, 3, at(0, 0)));
        Ready<Message> ready = harness.poll();
        assertThat(ready.progress().commitIndex()).isZero();
        assertThat(ready.sendNow()).isEmpty();
    }

    @Test
    void r17_aDelayedAppendOfADeposedLeaderTruncatesNothing() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).propose("old");
        Envelope<Message> late =
                cluster.find(cluster.n(1), cluster.n(3), Message.Append.class).orElseThrow();
        cluster.drop(_ -> true);
        cluster.n(1).crash(0);
        cluster.elect(cluster.n(2));
        cluster.n(2).propose("new");
        cluster.settle();
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("new");
        List<?> before = cluster.n(3).log().all();
        cluster.deliverCopy(late);
        assertThat(cluster.n(3).log().all()).isEqualTo(before);
        assertThat(cluster.network())
                .containsExactly(new Envelope<>(
                        N3, N1, new Message.TermNotice(cluster.n(2).epoch())));
    }

    /** Section 3.5: "if an existing entry conflicts", and only then. */
    @Test
    void r18_anAppendWhosePrefixIsPresentDoesNotTruncateWhatFollows() {
        EngineHarness harness = new EngineHarness().having(1, 1, 1, 1).start();
        Ready<Message> ready = harness.receive(
                        N2, new Message.Append(1, at(0, 0), 0, List.of(entry(1, 1), entry(2, 1))))
                .poll();
        assertThat(ready.persist()).isEqualTo(Log.Batch.EMPTY);
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.AppendAccepted(1, 2)));
        assertThat(harness.log.lastIndex()).isEqualTo(3);
    }

    @Test
    void r28_proposalsBeyondTheUncommittedBytesMaxAreRefused() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().uncommittedBytesMax(100).build();
        harness.leadCommitted();
        Ready<Message> ready =
                harness.propose("0123456789", "0123456789", "0123456789", "").pollAndPersist();
        // The last proposal would fit, but it would overtake the third one.
        assertThat(ready.progress().refused()).containsExactly(3L, 4L);
        assertThat(harness.log.lastIndex()).isEqualTo(3);
        harness.receive(N2, new Message.AppendAccepted(1, 3));
        assertThat(harness.propose("x").poll().progress().refused()).isEmpty();
    }

    @Test
    void r28_aProposalAboveTheLimitIsAcceptedWhenItIsAlone() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().uncommittedBytesMax(10).build();
        harness.leadCommitted();
        assertThat(harness.propose("x".repeat(50), "y").poll().progress().refused())
                .containsExactly(2L);
    }

    @Test
    void r34_aFollowerCatchesUpInAnIdleCluster() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.drop(envelope -> envelope.to().equals(N3));
        cluster.settle();
        assertThat(cluster.n(3).appliedPayloads()).isEmpty();
        cluster.run(T);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a");
    }

    @Test
    void r34_aFollowerLearnsTheLastCommitWhenTheNoticeIsLost() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.deliver(cluster.n(1), cluster.n(3), Message.Append.class);
        cluster.deliver(cluster.n(3), cluster.n(1), Message.AppendAccepted.class);
        cluster.drop(_ -> true);
        cluster.run(T / 5);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 6})
    void r39_groupsOfOneAndOfEvenSizeWork(int size) {
        EngineCluster<Message> cluster = RaftClusters.started(size);
        cluster.runUntil(() -> !cluster.leaders().isEmpty());
        int spare = (size - 1) / 2;
        EngineReplica<Message> leader = cluster.leaders().getFirst();
        List<EngineReplica<Message>> others =
                cluster.replicas().stream().filter(r -> r != leader).toList();
        others.subList(0, spare).forEach(replica -> replica.crash(0));
        leader.propose("a");
        cluster.run(T);
        assertThat(leader.appliedPayloads()).containsExactly("a");
        if (size > 1) {
            others.get(spare).crash(0);
            leader.propose("b");
            cluster.run(3 * T);
            assertThat(leader.appliedPayloads()).containsExactly("a");
            assertThat(leader.role()).isNotEqualTo(Role.LEADER);
        }
    }

    /** A proposal that is in any log must not be reported as refused, because it may still be committed. */
    @Test
    void r40_anAcceptedProposalIsNeverReportedAsRefused() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).propose("ghost");
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Append.class);
        cluster.isolate(cluster.n(1));
        cluster.drop(_ -> true);
        cluster.run(2 * T);
        assertThat(cluster.n(1).role()).isNotEqualTo(Role.LEADER);
        assertThat(cluster.n(1).refused()).isEmpty();
        cluster.runUntil(() -> cluster.n(2).appliedPayloads().contains("ghost"));
        cluster.heal();
        cluster.run(2 * T);
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("ghost");
        assertThat(cluster.n(1).refused()).isEmpty();
    }

    /** The followers that still hear the leader refuse every pre-vote, so the leader must stop. */
    @Test
    void r08_aLeaderThatAMajorityDoesNotHearStepsDownAlthoughItReceivesRequests() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.cut(cluster.n(1), cluster.n(2));
        cluster.cut(cluster.n(1), cluster.n(3));
        cluster.cutBoth(cluster.n(2), cluster.n(3));
        for (int i = 0; i < 6; i++) {
            cluster.n(2).read();
            cluster.run(T / 5);
        }
        assertThat(cluster.n(1).isLeader()).isFalse();
    }
}
