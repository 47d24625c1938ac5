// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the group outlives processes that are stopped as soon as they are not wanted, as in a StatefulSet. */
class AutopilotLeavingTest extends PilotedTest {
    @Test
    @Tag("slow")
    void shrinksWhileAWantedMemberIsDown() {
        for (int leader : new int[] {1, 5}) {
            formed(5, 1, 2, 3, 4, 5);
            cluster.await(cluster.transferLeadership(leader(), n(leader)), SOON);
            cluster.crash(n(2));
            want(1, 2, 3);
            awaitEnd(terminate(4, 5));
            assertThat(cluster.status(n(1)).membership().voters()).isEqualTo(ids(1, 2, 3));
            assertThat(propose(n(1), "second")).isEqualTo(2);
        }
    }

    @Test
    @Tag("slow")
    void shrinksWhileAWantedMemberCatchesUp() {
        formed(5, 1, 2, 3, 4, 5);
        cluster.await(cluster.transferLeadership(leader(), n(1)), SOON);
        simulation
                .network()
                .filter((_, to, group, frame) ->
                        to.equals(n(2)) && group.equals(GROUP) && Envelope.Kind.ENGINE.isOf(frame)
                                ? Verdict.DROP
                                : Verdict.DELIVER);
        wipe(2);
        runUntil(() -> phase(2) == Phase.OUTSIDE);
        want(1, 2, 3);
        awaitEnd(terminate(4, 5));
        assertThat(propose(n(1), "second")).isEqualTo(2);
        simulation.network().unfilter();
        awaitVoters(1, 2, 3);
    }

    @Test
    void doesNotShrinkToAMinorityOfTheWantedMembers() {
        formed(5, 1, 2, 3);
        want(1, 4, 5);
        awaitEnd(terminate(2, 3));
        assertThat(cluster.status(n(1)).membership().voters()).isEqualTo(ids(1, 2, 3));
    }

    @Test
    void anUnwantedMemberWaitsAlthoughItsSourceFailsForAMoment() {
        formed(3, 1, 2, 3);
        want(1);
        run(600);
        lists.clear();
        List<CompletableFuture<?>> ended = terminate(2, 3);
        run(1_000);
        want(1);
        awaitEnd(ended);
        awaitVoters(1);
    }

    @Test
    void anUnwantedFounderCompletesTheFoundingBeforeItStops() {
        piloted(3, 1, 1, 2, 3);
        simulation.network().filter((_, _, group, _) -> group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        boot(1, 2, 3);
        runUntil(() -> phase(1) == Phase.FOUNDING && phase(3) == Phase.FOUNDING);
        want(1, 2);
        List<CompletableFuture<?>> ended = terminate(3);
        run(500);
        simulation.network().unfilter();
        awaitEnd(ended);
        awaitVoters(1, 2);
    }

    @Test
    void anEmptyProcessThatAFounderNeedsConfirmsItBeforeItStops() {
        piloted(3, 1, 1, 2, 3);
        boot(1, 2, 3);
        node(n(1)).run(() -> replica(n(1)).found(Membership.of(ids(1, 2, 3))));
        run(1_200);
        assertThat(phase(3)).isEqualTo(Phase.EMPTY);
        want(1, 2);
        awaitEnd(terminate(3));
        awaitVoters(1, 2);
    }

    @Test
    void aProcessThatNoGroupNeedsStopsAtOnce() {
        formed(4, 1, 2, 3);
        boot(4);
        want(1, 2);
        awaitVoters(1, 2);
        run(1_000);
        ids(3, 4).forEach(peer -> cluster.await(cluster.closeAutopilot(peer), Duration.ofMillis(50)));
    }

    /** Closes the autopilots, and ends each process when that has returned. */
    private List<CompletableFuture<?>> terminate(int... numbers) {
        return ids(numbers).stream().<CompletableFuture<?>>map(this::terminate).toList();
    }

    private CompletableFuture<?> terminate(PeerId peer) {
        return cluster.closeAutopilot(peer).thenRun(() -> simulation.after(Duration.ZERO, node(peer)::kill));
    }

    private void awaitEnd(List<CompletableFuture<?>> ended) {
        ended.forEach(end -> cluster.await(end, Duration.ofSeconds(25)));
        run(5_000);
    }
}
