// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the messages that a busy leader leaves out, and the delays that this may cause. */
class ReplicaMessageCountTest extends ReplicaTest {
    private static final Duration DELAY_MAX = Duration.ofMillis(5);

    private PeerId leader = PeerId.of("none");
    private List<PeerId> followers = List.of();

    private void startOnFastLinks() {
        startOnFastLinks(engine());
    }

    private void startOnFastLinks(EngineFactory<?> engine) {
        prepare(3, 1, engine);
        cluster.start();
        leader = cluster.awaitLeader(SOON);
        followers =
                cluster.peers().stream().filter(peer -> !peer.equals(leader)).toList();
        simulation
                .network()
                .options(LinkOptions.reliable().withDelay(Duration.ofNanos(50_000), Duration.ofNanos(1_000)));
        cluster.peers().forEach(peer -> propose(peer, "opens a session"));
        run(100);
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            propose(leader, "c");
        }
    }

    private long framesOf(Runnable action) {
        long before = simulation.network().sent();
        action.run();
        return simulation.network().sent() - before;
    }

    private Duration timeOf(Runnable action) {
        long before = simulation.now();
        action.run();
        return Duration.ofNanos(simulation.now() - before);
    }

    private void awaitFollowers() {
        long committed = cluster.status(leader).commitIndex();
        runUntil(() -> followers.stream().allMatch(peer -> cluster.status(peer).commitIndex() == committed));
    }

    @Test
    @Tag("slow")
    void aSeriesOfCommandsNeedsNoCommitNotices() {
        startOnFastLinks();
        write(200);

        // Two messages with the entry and two answers, and some heartbeats.
        assertThat(framesOf(() -> write(100))).isBetween(350L, 420L);
        assertThat(timeOf(this::awaitFollowers)).isLessThan(DELAY_MAX.plusMillis(1));
    }

    @Test
    void noSealFollowsAnEntryThatIsProposedWhenTheSealIsDue() {
        startOnFastLinks();
        write(1);
        long before = cluster.status(leader).commitIndex();
        for (int i = 0; i < 10; i++) {
            node(leader).pause(Duration.ofMillis(60));
            write(1);
        }
        run(10);

        assertThat(cluster.status(leader).commitIndex()).isEqualTo(before + 10);
    }

    @Test
    void aSealFollowsAnEntryWhoseCommitTakesLongerThanTheWaitForTheSeal() {
        startOnFastLinks();
        delayMessages(60, 0);
        write(1);
        long index = cluster.status(leader).commitIndex();
        run(55);

        assertThat(log(leader).lastIndex()).isEqualTo(index + 1);
    }

    @Test
    @Tag("slow")
    void requestsOnAFollowerDoNotWaitForADelayedNotice() {
        startOnFastLinks();
        write(200);

        assertThat(timeOf(() -> cluster.await(ask(followers.getFirst()), SOON))).isLessThan(DELAY_MAX.dividedBy(2));
        write(200);
        assertThat(timeOf(() -> propose(followers.getFirst(), "forwarded"))).isLessThan(DELAY_MAX);
    }

    @Test
    void aReadOnAFollowerThatAcknowledgesLateDoesNotWaitForADelayedNotice() {
        startOnFastLinks();
        write(200);
        node(followers.getFirst()).disk().stall(Duration.ofMillis(1));
        write(1);

        assertThat(timeOf(() -> cluster.await(ask(followers.getFirst()), SOON))).isLessThan(DELAY_MAX);
    }

    @Test
    void aQuorumReadDoesNotWaitForADelayedNotice() {
        startOnFastLinks(Paxos.engine(PaxosOptions.builder().quorumReads(true).build()));
        write(200);
        var _ = send(leader, "last");
        simulation.run(Duration.ofNanos(80_000));

        assertThat(timeOf(() -> cluster.await(ask(followers.getFirst()), SOON))).isLessThan(DELAY_MAX.dividedBy(2));
    }

    @Test
    @Tag("slow")
    void aClientThatWaitsForTheFollowersIsRarelyDelayed() {
        startOnFastLinks();
        int delayed = 0;
        for (int i = 0; i < 500; i++) {
            write(1);
            delayed += timeOf(this::awaitFollowers).compareTo(DELAY_MAX) >= 0 ? 1 : 0;
        }

        assertThat(delayed).isLessThan(5);
    }
}
