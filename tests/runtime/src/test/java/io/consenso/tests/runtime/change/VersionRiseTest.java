// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.runtime.change.Account.Build;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new version of the application begins the digest anew. That hides no difference, and ends no way back. */
class VersionRiseTest extends BuildsTest {
    @Test
    void agreementAfterTheRiseDoesNotExcuseAnEarlierDifference() {
        PeerId leader = begin(3);
        add(leader, 100);
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 2));
        assertAllServe(101);
        assertThat(versions()).containsOnly(2);

        restart(List.of(leader), Build.ADDS_36, 2);
        run(10_000);
        assertThat(cluster.halted()).containsOnlyKeys(leader);
        restart(List.of(leader), Build.FIRST, 2);
        assertAllServe(101);
    }

    @Test
    void theVersionWaitsUntilTheLastMemberHasReplayedItsLog() {
        PeerId last = begin(3);
        add(last, 100);
        run(200);
        for (PeerId peer : others(last)) {
            checkpoint(peer);
            upgrade(peer, Build.ADDS_36, 2);
        }
        lead(others(last).get(0));
        restart(List.of(last), Build.ADDS_36, 2);
        run(10_000);
        assertThat(cluster.halted()).containsOnlyKeys(last);

        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void anAcceptedOutcomeIsSealedBeforeTheRise() {
        add(begin(3), 100);
        run(200);
        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.ADDS_36, 2);
        assertAllServe(37);
        assertThat(versions()).containsOnly(2);

        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.ADDS_36, 2);
        assertAllServe(37);
    }

    private List<Integer> versions() {
        return cluster.peers().stream()
                .map(peer -> cluster.status(peer).version().application())
                .toList();
    }
}
