// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.THREE;
import static io.consenso.paxos.EngineHarness.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups that have had very many members. */
class MemberNumberTest {
    private static Membership numbered(int count) {
        return new Membership(0, THREE.voters(), THREE.learners(), THREE.change(), THREE.members(), count);
    }

    private static void change(EngineCluster<Message> cluster, UnaryOperator<Membership> change) {
        EngineReplica<Message> leader = cluster.newestLeader().orElseThrow();
        long before = leader.progress().membership().index();
        leader.changeMembership(change);
        cluster.drop(_ -> true);
        assertThat(leader.progress().membership().index()).isGreaterThan(before);
    }

    @Test
    void aLeaderAddsMember1024() {
        EngineHarness harness = new EngineHarness(numbered(1023)).lead();
        harness.engine().changeMembership(harness.membership.withLearner(N4, ""));
        harness.pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), 1));
        assertThat(harness.poll().progress().membership().member(N4).number()).isEqualTo(1024);
    }

    @Test
    @Tag("long")
    void aMemberThatJoinsAfterMoreThanAThousandOthersLeads() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        1, 1, PaxosClusters.OPTIONS.toBuilder().slotsMax(16).build())
                .start();
        cluster.elect(cluster.n(1));
        PeerId late = cluster.add(2).id();
        for (int i = 0; i < 1030; i++) {
            change(cluster, now -> now.withLearner(late, ""));
            change(cluster, now -> now.without(late));
        }
        cluster.n(1).takeSnapshot(cluster.n(1).applied());
        change(cluster, now -> now.withVoter(late, ""));
        cluster.runUntil(() -> cluster.n(2).progress().membership().isVoter(late));
        cluster.n(1).input(engine -> engine.transferLeadership(late));
        cluster.runUntil(cluster.n(2)::isLeader);
        cluster.n(2).propose("a");
        cluster.settle();
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        assertThat(Ballot.member(cluster.n(1).epoch())).isEqualTo(1032);
    }

    @Test
    void aGroupWithoutFreeNumbersRefusesOnlyAdditions() {
        Membership full = numbered(Ballot.MEMBERS_MAX - 1);
        assertThat(Paxos.engine().refusal(full, full.withLearner(N4, "")))
                .get()
                .asString()
                .contains("backup");
        assertThat(Paxos.engine().refusal(full, full.without(N1))).isEmpty();
    }
}
