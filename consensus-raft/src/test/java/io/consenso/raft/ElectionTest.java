// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.assertNothingDue;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.noop;
import static io.consenso.raft.EngineHarness.to;
import static io.consenso.raft.EngineHarness.writes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Ready;
import io.consenso.testkit.engine.EngineCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests elections (dissertation 3.4, 3.6.1, 6.2 and 9.6): gives one engine an input and checks its output. */
class ElectionTest {
    @Test
    void aFreshReplicaWaitsBetweenOneTimeoutAndTwo() {
        Ready<Message> ready = new EngineHarness().start().poll();
        assertNothingDue(ready);
        assertThat(ready.wakeAtNanos()).isBetween(1 + T, 1 + 2 * T - 1);
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aTimeoutStartsAPreVoteAndWritesNothing() {
        Ready<Message> ready =
                new EngineHarness().having(3, 1, 3).start().passTime(2 * T).poll();
        assertThat(ready.persist().isEmpty()).isTrue();
        assertThat(ready.sendNow())
                .containsExactly(
                        to(N2, new Message.RequestPreVote(3, at(2, 3))),
                        to(N3, new Message.RequestPreVote(3, at(2, 3))));
        assertThat(ready.progress().role()).isEqualTo(Role.CANDIDATE);
        assertThat(ready.progress().epoch()).isEqualTo(3);
    }

    @Test
    void aMajorityOfPreVotesStartsATermThatIsDurableBeforeTheRequestsAreSent() {
        EngineHarness harness = new EngineHarness().having(3).start().passTime(2 * T);
        harness.poll();
        Ready<Message> ready =
                harness.receive(N2, new Message.PreVoteReply(3, true)).poll();
        assertThat(ready.persist().hardState().map(HardState::decode)).contains(new HardState(4, Optional.of(N1)));
        assertThat(ready.sendNow()).isEmpty();
        assertThat(ready.sendAfterPersist())
                .containsExactly(
                        to(N2, new Message.RequestVote(4, at(0, 0))), to(N3, new Message.RequestVote(4, at(0, 0))));
    }

    @Test
    void refusedPreVotesStartNoElection() {
        EngineHarness harness = new EngineHarness().start().passTime(2 * T);
        harness.poll();
        harness.receive(N2, new Message.PreVoteReply(0, false)).receive(N3, new Message.PreVoteReply(0, false));
        assertNothingDue(harness.poll());
    }

    @Test
    void aNewLeaderWritesItsNoopAndSendsItAtOnce() {
        Ready<Message> ready = new EngineHarness().having(1, 1).lead().poll();
        assertThat(ready.progress().role()).isEqualTo(Role.LEADER);
        assertThat(ready.progress().leader()).contains(N1);
        assertThat(ready.persist()).isEqualTo(writes(noop(2, 2)));
        Message append = new Message.Append(2, at(1, 1), 0, List.of(noop(2, 2)));
        assertThat(ready.sendNow()).containsExactly(to(N2, append), to(N3, append));
    }

    @Test
    void aVoteIsGivenOnceInATerm() {
        EngineHarness harness = new EngineHarness().start();
        Ready<Message> first =
                harness.receive(N2, new Message.RequestVote(1, at(0, 0))).pollAndPersist();
        assertThat(first.sendAfterPersist()).containsExactly(to(N2, new Message.VoteReply(1, true)));
        Ready<Message> second =
                harness.receive(N3, new Message.RequestVote(1, at(0, 0))).poll();
        assertThat(second.sendNow()).containsExactly(to(N3, new Message.VoteReply(1, false)));
        Ready<Message> again =
                harness.receive(N2, new Message.RequestVote(1, at(0, 0))).poll();
        assertThat(again.sendNow()).containsExactly(to(N2, new Message.VoteReply(1, true)));
    }

    /** Section 3.6.1: the log with the higher last term wins, then the longer log. */
    @Test
    void aWorseLogGetsNoVote() {
        EngineHarness harness = new EngineHarness().having(2, 1, 2).start();
        Ready<Message> ready = harness.receive(N2, new Message.RequestVote(3, at(7, 1)))
                .receive(N2, new Message.RequestVote(3, at(1, 2)))
                .receive(N3, new Message.RequestVote(3, at(2, 2)))
                .poll();
        assertThat(ready.sendAfterPersist())
                .containsExactly(
                        to(N2, new Message.VoteReply(3, false)),
                        to(N2, new Message.VoteReply(3, false)),
                        to(N3, new Message.VoteReply(3, true)));
    }

    /** Section 6.2: a server that receives heartbeats ignores a candidate, whatever its term is. */
    @Test
    void aFollowerWithALeaderIgnoresCandidates() {
        EngineHarness harness = new EngineHarness().having(1).start().receive(N2, new Message.Heartbeat(1, 0, 0));
        harness.poll();
        assertNothingDue(
                harness.receive(N3, new Message.RequestVote(2, at(9, 1))).poll());
        Ready<Message> preVote =
                harness.receive(N3, new Message.RequestPreVote(1, at(9, 1))).poll();
        assertThat(preVote.sendNow()).containsExactly(to(N3, new Message.PreVoteReply(1, false)));
    }

    @Test
    void aFollowerWithoutHeartbeatsForATimeoutAnswersCandidates() {
        EngineHarness harness = new EngineHarness().having(1).start().receive(N2, new Message.Heartbeat(1, 0, 0));
        harness.poll();
        harness.passTime(T);
        Ready<Message> ready =
                harness.receive(N3, new Message.RequestPreVote(1, at(0, 0))).poll();
        assertThat(ready.sendNow()).containsExactly(to(N3, new Message.PreVoteReply(1, true)));
    }

    @Test
    void aLeaderWithoutAMajorityForATimeoutStepsDown() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        for (int i = 0; i < 9; i++) {
            assertThat(harness.passTime(T / 10).poll().progress().role()).isEqualTo(Role.LEADER);
        }
        Ready<Message> ready = harness.passTime(T / 10).poll();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(ready.progress().leader()).isEmpty();
    }

    @Test
    void anyAnswerOfTheTermKeepsTheLeader() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        for (int i = 0; i < 50; i++) {
            harness.passTime(T / 10).receive(N3, new Message.HeartbeatReply(1, 0));
            assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
        }
    }

    @Test
    void aLeaderThatWasPausedStepsDown() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        assertThat(harness.passTime(T + 1).poll().progress().role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aLeaderStepsDownWhenItSeesAHigherTerm() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        Ready<Message> ready = harness.receive(N2, new Message.TermNotice(5)).poll();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(ready.progress().epoch()).isEqualTo(5);
    }

    @Test
    void twoLeadersInOneTermAreImpossible() {
        EngineHarness leader = new EngineHarness().leadCommitted();
        assertThatThrownBy(() -> leader.receive(N2, new Message.Heartbeat(1, 0, 0)))
                .isInstanceOf(InvariantViolation.class);
        EngineHarness follower = new EngineHarness().having(1).start().receive(N2, new Message.Heartbeat(1, 0, 0));
        assertThatThrownBy(() -> follower.receive(N3, new Message.Heartbeat(1, 0, 0)))
                .isInstanceOf(InvariantViolation.class);
    }

    @Test
    void aSingleVoterElectsItselfWhenItsVoteIsDurable() {
        EngineHarness harness =
                new EngineHarness(Membership.of(List.of(N1))).start().passTime(0);
        Ready<Message> standing = harness.poll();
        assertThat(standing.progress().role()).isEqualTo(Role.CANDIDATE);
        harness.engine().persisted(standing.batch());
        Ready<Message> leading = harness.poll();
        assertThat(leading.progress().role()).isEqualTo(Role.LEADER);
        assertThat(leading.progress().commitIndex()).isZero();
        harness.engine().persisted(leading.batch());
        assertThat(harness.poll().progress().commitIndex()).isEqualTo(1);
    }

    @Test
    void aLostConnectionOfOneFollowerDoesNotDeposeTheLeader() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        long term = cluster.n(1).epoch();
        cluster.n(2).input(engine -> engine.disconnected(N1));
        cluster.run(3 * T);
        assertThat(cluster.n(1).isLeader()).isTrue();
        assertThat(cluster.n(1).epoch()).isEqualTo(term);
    }

    @Test
    void followersThatAllSeeTheConnectionCloseElectQuickly() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).crash(0);
        long before = cluster.now();
        cluster.n(2).input(engine -> engine.disconnected(N1));
        cluster.n(3).input(engine -> engine.disconnected(N1));
        cluster.runUntil(() -> !cluster.leaders().isEmpty());
        assertThat(cluster.now() - before).isLessThan(T / 2);
    }

    @Test
    void oneOfFourSimultaneousCandidatesWinsTheFirstTermDependingOnTheLastIndex() {
        Set<PeerId> winners = new HashSet<>();
        for (int commands = 0; commands < 16; commands++) {
            EngineCluster<Message> cluster = RaftClusters.ledByFirst(5);
            for (int i = 0; i < commands; i++) {
                cluster.n(1).propose("command");
                cluster.settle();
            }
            long term = cluster.n(1).epoch();
            cluster.n(1).crash(0);
            campaignEarly(cluster, 2, 3, 4, 5);
            assertThat(cluster.leaders()).singleElement().matches(leader -> leader.epoch() == term + 1);
            winners.add(cluster.leaders().getFirst().id());
        }
        assertThat(winners).hasSize(4);
    }

    @Test
    void aCandidateAsksAgainWhenAFollowerWithAShorterLogNoticesTheClosedConnectionLate() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.cut(cluster.n(1), cluster.n(3));
        cluster.n(1).propose("command");
        cluster.settle();
        cluster.n(1).crash(0);
        campaignEarly(cluster, 2);
        assertThat(cluster.leaders()).isEmpty();
        campaignEarly(cluster, 3);
        assertThat(cluster.leaders()).containsExactly(cluster.n(2));
    }

    /** These followers notice that the connection to n1 has closed, and start their pre-votes at the same time. */
    private static void campaignEarly(EngineCluster<Message> cluster, int... followers) {
        for (int follower : followers) {
            cluster.n(follower).input(engine -> engine.disconnected(N1));
        }
        cluster.now(cluster.now() + T / 16);
        cluster.tickDue();
        cluster.settle();
    }

    @Test
    void anEarlyCandidateWithdrawsForALongerLogOnlyInItsFirstAttempt() {
        EngineHarness harness = new EngineHarness().having(3).start();
        harness.receive(N3, new Message.Heartbeat(3, 0, 1));
        harness.engine().disconnected(N3);
        for (long term : new long[] {3, 4}) {
            harness.passTime(2 * T).poll();
            harness.receive(N2, new Message.RequestPreVote(3, at(1, 3)));
            harness.receive(N3, new Message.PreVoteReply(3, true));
            assertThat(harness.poll().progress().epoch()).isEqualTo(term);
        }
    }

    @Test
    void afterTwoLostElectionsACandidateGivesWayForOneTimeout() {
        EngineHarness harness = new EngineHarness().having(3).start();
        for (long term : new long[] {3, 4}) {
            harness.passTime(2 * T).poll();
            harness.receive(N2, new Message.RequestPreVote(term, at(1, 3)));
            harness.receive(N3, new Message.PreVoteReply(term, true));
            assertThat(harness.poll().progress().epoch()).isEqualTo(term + 1);
        }
        // On a slow link, the pre-vote is repeated before the request of the other candidate arrives.
        harness.passTime(2 * T).poll();
        harness.passTime(T / 4).poll();
        harness.receive(N2, new Message.RequestPreVote(5, at(1, 3)));
        harness.passTime(T - 1).receive(N3, new Message.PreVoteReply(5, true));
        assertThat(harness.poll().progress().epoch()).isEqualTo(5);

        // The other candidate may be unable to win.
        harness.receive(N2, new Message.RequestPreVote(5, at(1, 3)));
        harness.passTime(T + 1).receive(N2, new Message.RequestPreVote(5, at(1, 3)));
        harness.receive(N3, new Message.PreVoteReply(5, true));
        assertThat(harness.poll().progress().epoch()).isEqualTo(6);
    }

    @Test
    void aGrantedPreVotePostponesAnEarlyElectionOnlyOnce() {
        EngineHarness harness = new EngineHarness().having(3).start();
        harness.receive(N2, new Message.Heartbeat(3, 0, 1));
        harness.engine().disconnected(N2);
        long early = harness.poll().wakeAtNanos();
        harness.receive(N3, new Message.RequestPreVote(3, at(0, 0)));
        long postponed = harness.poll().wakeAtNanos();
        assertThat(postponed).isBetween(early + T / 16, early + T / 4);

        harness.passTime(T / 8 - 1).receive(N3, new Message.RequestPreVote(3, at(0, 0)));
        assertThat(harness.poll().wakeAtNanos()).isEqualTo(postponed);
    }

    /** Section 4.1: the candidate may have been added by an entry that this replica lacks. */
    @Test
    void aCandidateThatIsNoKnownMemberGetsAVote() {
        PeerId unknown = PeerId.of("n9");
        EngineHarness harness = new EngineHarness().start();
        harness.receive(unknown, new Message.RequestVote(9, at(9, 9)));
        assertThat(harness.poll().sendAfterPersist()).containsExactly(to(unknown, new Message.VoteReply(9, true)));
    }

    @Test
    void votesOfPeersThatAreNoVotersDoNotCount() {
        EngineHarness harness = new EngineHarness().start();
        harness.passTime(2 * T).receive(PeerId.of("n9"), new Message.PreVoteReply(0, true));
        assertThat(harness.poll().progress().epoch()).isZero();
    }
}
