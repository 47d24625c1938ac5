// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code replaceLostStorage}, which asks the leader for {@code replaceStorage}. */
class ReplacementWishTest extends ReplicaTest {
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");

    @Test
    void aVoterReturnsWithoutACallAlsoAfterAChangeOfTheMembers() {
        prepare(4, 1);
        cluster.voters(peer -> others(N4)).joining(List.of(N4)).start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "a");
        cluster.await(cluster.changeMembership(leader, now -> now.withVoter(N4, "")), SOON);
        PeerId lost = others(leader, N4).get(0);

        cluster.replaceDisk(lost);

        awaitReturn(lost);
        cluster.crash(N4);
        assertThat(propose(lost, "with its vote")).isEqualTo(2);
    }

    @Test
    void aWitnessReturnsAsAWitness() {
        prepare(3, 1);
        PeerId leader = cluster.witnesses(N3).start().awaitLeader(SOON);
        propose(leader, "a");

        cluster.replaceDisk(N3);

        awaitReturn(N3);
        assertThat(cluster.status(leader).membership().witnesses()).containsExactly(N3);
        cluster.crash(others(leader, N3).get(0));
        assertThat(propose(leader, "with the witness")).isEqualTo(2);
    }

    /** Without the voter, the witnesses would be a majority. */
    @Test
    void aWishThatTheMembersDoNotAllowWaitsAndHaltsNoLeader() {
        prepare(4, 1);
        PeerId leader = cluster.witnesses(N3, N4).start().awaitLeader(SOON);
        propose(leader, "a");
        PeerId lost = others(leader, N3, N4).get(0);

        cluster.replaceDisk(lost);
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(propose(leader, "b")).isEqualTo(2);
        cluster.await(cluster.changeMembership(leader, now -> now.without(N4)), SOON);
        awaitReturn(lost);
    }

    /** The only other holder of the command fails at each moment of the replacement. */
    @Test
    @Tag("slow")
    void theNewStorageNeverVotesWithoutTheAcknowledgedCommands() {
        for (int effects = 0; effects < 120; effects += 3 * Seeds.stride()) {
            PeerId leader = start(3, effects);
            PeerId behind = others(leader).get(0);
            PeerId lost = others(leader).get(1);
            cluster.crash(behind);
            propose(leader, "acknowledged");
            cluster.replaceDisk(lost);
            restart(behind);
            node(leader).crashAfterEffects(effects);
            run(20_000);
            if (cluster.leader().isPresent()) {
                assertThat(cluster.await(ask(behind), SOON).toLong()).isEqualTo(1);
            }

            node(leader).crash();
            restart(leader);
            awaitReturn(lost);
            assertThat(propose(lost, "next")).isEqualTo(2);
        }
    }

    @Test
    void theNextLeaderAddsAVoterThatWasRemovedAndHasRestartedSince() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(5, seed);
            PeerId lost = others(leader).get(0);
            propose(leader, "a");
            cluster.replaceDisk(lost);
            runUntil(() -> !cluster.status(leader).membership().contains(lost));
            cluster.crash(leader);
            cluster.crash(lost);
            run(5_000);

            restart(lost);

            awaitReturn(lost);
            assertThat(propose(lost, "b")).isEqualTo(2);
        }
    }

    @Test
    void aVoterThatWasRemovedOnPurposeStaysOutside() {
        PeerId leader = start(3);
        PeerId lost = others(leader).get(0);
        propose(leader, "a");
        cluster.replaceDisk(lost);
        awaitReturn(lost);

        cluster.await(cluster.changeMembership(leader, now -> now.without(lost)), SOON);
        run(10_000);
        cluster.crash(lost);
        restart(lost);
        run(10_000);
        cluster.replaceDisk(lost);
        run(10_000);

        assertThat(cluster.status(leader).membership().contains(lost)).isFalse();
    }

    @Test
    void theLeaderWarnsOnceIfFixedQuorumsDoNotFitOneVoterLess() {
        try (Warnings warnings = new Warnings()) {
            prepare(3, 1, Paxos.engine(PaxosOptions.builder().quorums(3, 1).build()));
            PeerId leader = cluster.start().awaitLeader(SOON);
            propose(leader, "a");

            cluster.replaceDisk(others(leader).get(0));
            run(30_000);

            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("cannot replace the lost storage"))
                    .singleElement()
                    .asString()
                    .contains("the settings do not fit");
        }
    }

    @Test
    void aLeaderThatIsNoFounderAddsTheVoterAgain() {
        prepare(5, 1);
        cluster.voters(peer -> others(N4, N5)).joining(List.of(N4, N5)).start();
        PeerId first = cluster.awaitLeader(SOON);
        cluster.await(
                cluster.changeMembership(first, now -> now.withVoter(N4, "").withVoter(N5, "")), SOON);
        cluster.await(cluster.transferLeadership(first, N4), SOON);
        cluster.replaceDisk(N3);
        runUntil(() -> !cluster.status(N4).membership().contains(N3));
        cluster.crash(N3);
        run(30_000);
        cluster.await(cluster.transferLeadership(N4, N5), SOON);

        restart(N3);

        awaitReturn(N3);
    }

    @Test
    void aDiskThatIsLostWhileItCatchesUpIsReplacedAgain() {
        PeerId leader = start(3);
        PeerId lost = others(leader).get(0);
        replaceUntilItCatchesUp(leader, lost);

        cluster.replaceDisk(lost);

        awaitReturn(lost);
    }

    @Test
    void aVoterThatIsRemovedWhileItCatchesUpStaysOutsideAndSaysSo() {
        PeerId leader = start(3);
        PeerId lost = others(leader).get(0);
        replaceUntilItCatchesUp(leader, lost);
        simulation.network().isolate(lost);

        cluster.await(cluster.changeMembership(leader, now -> now.without(lost)), SOON);
        simulation.network().heal();
        run(30_000);

        assertThat(cluster.status(leader).membership().contains(lost)).isFalse();
        assertThat(replica(lost).health().problem().orElseThrow()).contains("add it again");
    }

    @Test
    void aVoterReturnsWhileALateFounderIsMissing() {
        prepare(5, 1);
        cluster.formWithout(N5);
        others(N5).forEach(peer -> node(peer).start());
        PeerId lost = others(cluster.awaitLeader(SOON)).get(0);
        cluster.formWithout();

        cluster.replaceDisk(lost);

        awaitReturn(lost);
        node(N5).start();
        awaitReturn(N5);
    }

    private void replaceUntilItCatchesUp(PeerId leader, PeerId lost) {
        propose(leader, "a");
        cluster.replaceDisk(lost);
        runUntil(() -> !cluster.status(leader).membership().contains(lost));
        runUntil(() -> cluster.status(leader).membership().contains(lost));
    }

    private void awaitReturn(PeerId peer) {
        run(1);
        runUntil(() -> cluster.replica(peer).isPresent()
                && replica(peer).health().isReady()
                && cluster.status(peer).membership().isVoter(peer)
                && cluster.status(peer).membership().change().isEmpty());
        assertThat(cluster.halted()).isEmpty();
    }
}
