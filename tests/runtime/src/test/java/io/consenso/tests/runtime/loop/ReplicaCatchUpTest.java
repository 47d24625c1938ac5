// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership.Change;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how fast members receive old entries. */
class ReplicaCatchUpTest extends ReplicaTest {
    private static final PeerId NEW = PeerId.of("n4");
    private static final String COMMAND = "x".repeat(64 << 10);

    @SuppressWarnings("NullAway.Init")
    private PeerId leader;

    @SuppressWarnings("NullAway.Init")
    private PeerId lateVoter;

    /** Writes 16 MiB. */
    private void writeTheLogWithoutOneVoter(PeerId... witnesses) {
        prepare(4, 1);
        List<PeerId> founders = cluster.peers().subList(0, 3);
        cluster.voters(_ -> founders).joining(List.of(NEW)).witnesses(witnesses).start();
        runUntil(() -> cluster.leader().isPresent());
        leader = cluster.leader().orElseThrow();
        lateVoter = others(leader, NEW).getFirst();
        propose(lateVoter, "first");
        cluster.crash(lateVoter);
        for (int i = 0; i < 256; i++) {
            propose(leader, COMMAND);
        }
    }

    private void addLearner() {
        var _ = cluster.changeMembership(leader, now -> now.withLearner(NEW, "n4"));
        runUntil(() -> cluster.status(NEW).appliedIndex() > 0);
    }

    private long entriesBehind(PeerId peer) {
        return cluster.status(leader).commitIndex() - cluster.status(peer).appliedIndex();
    }

    private Duration timeToCatchUp(PeerId peer) {
        long start = simulation.now();
        runUntil(() -> entriesBehind(peer) == 0);
        return Duration.ofNanos(simulation.now() - start);
    }

    @Test
    @Tag("slow")
    void aLearnerReceivesOldEntriesInShortSteps() {
        writeTheLogWithoutOneVoter();
        Map<Long, Long> bytesByInterval = new HashMap<>();
        simulation.network().filter((_, to, _, frame) -> {
            if (to.equals(NEW)) {
                bytesByInterval.merge(simulation.now() / 10_000_000, (long) frame.length(), Long::sum);
            }
            return Verdict.DELIVER;
        });
        addLearner();

        assertThat(timeToCatchUp(NEW)).isBetween(Duration.ofMillis(400), Duration.ofMillis(600));
        assertThat(bytesByInterval.values()).allMatch(bytes -> bytes < 2 << 20);
    }

    @Tag("long")
    @Test
    void aLearnerCatchesUpWhileTheLogGrowsBy64MiBPerSecond() {
        writeTheLogWithoutOneVoter();
        addLearner();
        for (int i = 0; i < 400; i++) {
            var _ = send(leader, COMMAND);
            run(1);
        }

        assertThat(texts(leader)).hasSizeGreaterThan(640);
        assertThat(texts(NEW)).hasSizeGreaterThan(texts(leader).size() - 64);
    }

    @Test
    @Tag("slow")
    void aNewVoterIsPromotedOnlyWhenItHasTheOldEntries() {
        writeTheLogWithoutOneVoter();
        long last = log(leader).lastIndex();
        var _ = cluster.changeMembership(leader, now -> now.withVoter(NEW, "n4"));
        runUntil(() -> cluster.status(leader)
                .membership()
                .change()
                .filter(Change::isDecided)
                .isPresent());

        assertThat(log(NEW).lastIndex()).isGreaterThan(last);
    }

    /** The witness receives no commands, so it cannot know how fast the log grows in bytes. */
    @Test
    @Tag("long")
    void aNewWitnessOnALongLinkIsPromotedUnderLoad() {
        writeTheLogWithoutOneVoter(NEW);
        LinkOptions far = LinkOptions.reliable().withDelay(Duration.ofMillis(15), Duration.ofNanos(1_000));
        simulation.network().options(leader, NEW, far);
        simulation.network().options(NEW, leader, far);
        others(leader, NEW).forEach(peer -> simulation.network().options(peer, NEW, far));
        var _ = cluster.changeMembership(leader, now -> now.withWitness(NEW, "n4"));
        for (int i = 0; i < 700; i++) {
            var ignored = send(leader, COMMAND);
            run(1);
        }

        assertThat(cluster.status(leader).membership().voters()).contains(NEW);
    }

    @Test
    @Tag("slow")
    void aVoterReceivesOldEntriesAsFastAsPossible() {
        writeTheLogWithoutOneVoter();
        restart(lateVoter);
        runUntil(() -> texts(lateVoter).size() > 1);

        assertThat(timeToCatchUp(lateVoter)).isLessThan(Duration.ofMillis(200));
    }
}
