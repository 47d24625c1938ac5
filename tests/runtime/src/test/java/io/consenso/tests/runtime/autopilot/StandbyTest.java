// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how the autopilot keeps stand-bys, and moves a group to them. */
class StandbyTest extends SitesTest {
    @Test
    void standbysServeRequestsButNeverVote() {
        formSites();
        propose(n(5), "forwarded");
        assertThat(cluster.await(ask(n(6)), SOON).toLong()).isEqualTo(2);

        FIRST.forEach(cluster::crash);
        simulation.run(LONG);
        assertThat(cluster.leader()).isEmpty();
        assertThat(advice(4)).contains("the stand-bys can take over");
        assertThat(voterSets).containsOnly(FIRST);
    }

    @Test
    void noGroupIsFoundedWhileAStandbyMayHaveItsData() {
        prepareSites();
        boot(1, 2, 3, 4, 5);
        simulation.run(LONG);
        assertThat(phase(1)).isEqualTo(Standing.Phase.EMPTY);
        assertThat(advice(1)).contains("waits for an answer from [n6]");
        boot(6);
        awaitRoles(FIRST, SECOND);
    }

    @Test
    void aStandbyWithAnEmptyDiskGetsANewCopy() {
        formSites();
        wipe(5);
        awaitRoles(FIRST, SECOND);
        assertAllAgree();
        assertThat(voterSets).containsOnly(FIRST);
    }

    @Test
    void anAbsentStandbyOrOneWithAnotherListBlocksNoChangeOfTheVoters() {
        formSites();
        cluster.crash(n(4));
        lists.remove(n(5));
        wipe(3);
        runUntil(() ->
                phase(3) == Standing.Phase.MEMBER && replica(n(3)).health().isReady());
        runUntil(() -> cluster.status(n(1)).membership().voters().equals(FIRST));
        assertThat(texts(n(3))).containsExactly("first");
        assertThat(cluster.status(n(1)).membership().learners()).isEqualTo(SECOND);
        runUntil(() -> advice(1).contains("n5 can read the wanted members"));
    }

    @Test
    void aProcessThatListsAStandbyAsAVoterDoesNotPromoteIt() {
        formSites();
        want(FIRST, ids(1, 2, 3, 4, 5, 6), Set.of());
        assertUnchanged(n(1));
        assertThat(advice(1)).contains("give them the same list");
    }

    @Test
    void aPlannedMoveLosesNothingAndCausesNoLongWait() {
        formSites();
        List<String> sent = new ArrayList<>(List.of("first"));
        for (Set<PeerId> site : List.of(SECOND, FIRST)) {
            want(Set.copyOf(cluster.peers()), site, site.equals(FIRST) ? SECOND : FIRST);
            long end = simulation.now() + Duration.ofSeconds(30).toNanos();
            while (simulation.now() < end) {
                long began = simulation.now();
                sent.add("c" + sent.size());
                propose(n(2), sent.getLast());
                assertThat(Duration.ofNanos(simulation.now() - began)).isLessThan(Duration.ofSeconds(1));
                run(50);
            }
            awaitRoles(site, site.equals(FIRST) ? SECOND : FIRST);
        }
        assertAllAgree();
        assertThat(texts(n(5))).isEqualTo(sent);
        assertThat(voterSets).allMatch(voters -> voters.size() >= 3);
    }
}
