// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.scale;

import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.Placement;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Adds a tenth to the nodes, and counts the moves and the frames. */
final class Growth {
    private static final int COPIES = 3;
    private static final int RESTING_SECONDS = 5;

    private final Map<PeerId, Long> sent = new HashMap<>();
    private final List<String> misses = new ArrayList<>();

    /** Prints the figures, and returns the targets that are missed. */
    List<String> run(EngineFactory<?> engine, int size, int count) {
        try (Fleet fleet = new Fleet(engine, count, new Fleet.Work() {})) {
            Simulation simulation = fleet.simulation();
            fleet.growTo(size);
            long foundedNanos = simulation.now();
            System.out.printf(Locale.ROOT, "%d nodes found %d partitions in %.0f s%n", size, count, foundedNanos / 1e9);
            int added = (size + 9) / 10;
            Placement after = fleet.growTo(size + added);
            long moves = fleet.nodes().deletions().stream()
                    .filter(line -> !line.endsWith("directory"))
                    .count();
            int all = COPIES * count;
            // Each new node needs its share. The old ones may keep the remainder.
            long least = (long) added * (all / (size + added)) + Math.max(0, all % (size + added) - size);
            System.out.printf(
                    Locale.ROOT,
                    "%d more nodes get their share in %.0f s, with %d moves; the minimum is %d%n",
                    added,
                    (simulation.now() - foundedNanos) / 1e9,
                    moves,
                    least);
            expect(10 * moves <= 11 * least, "at most 10 % more moves than the minimum");
            expectBalanced(after, "copies", Placement.Member::copies);
            expectBalanced(after, "leaders", Placement.Member::leaders);
            rests(simulation, after);
        }
        return misses;
    }

    private void expectBalanced(Placement placement, String what, ToIntFunction<Placement.Member> load) {
        IntSummaryStatistics loads = placement.nodes().stream().mapToInt(load).summaryStatistics();
        System.out.printf(Locale.ROOT, "a node has %d to %d %s%n", loads.getMin(), loads.getMax(), what);
        expect(loads.getMax() - loads.getMin() <= 1, "the " + what + " differ by at most one");
    }

    /** In each interval, a node reports once, and asks and answers each node with which it shares a partition. */
    private void rests(Simulation simulation, Placement placement) {
        simulation.run(ReplicaOptions.defaults().sleepAfter().multipliedBy(2));
        simulation.network().filter((from, to, group, frame) -> {
            sent.merge(from, 1L, Long::sum);
            return FrameFilter.Verdict.DELIVER;
        });
        simulation.run(Duration.ofSeconds(RESTING_SECONDS));
        long intervals = Duration.ofSeconds(RESTING_SECONDS)
                        .dividedBy(AutopilotOptions.defaults().interval())
                + 1;
        LongSummaryStatistics perSecond = new LongSummaryStatistics();
        for (Placement.Member node : placement.nodes()) {
            if (!placement.directory().holders().contains(node.id())) {
                long frames = sent.getOrDefault(node.id(), 0L);
                long neighbours = placement.partitions().stream()
                        .filter(partition -> partition.holders().contains(node.id()))
                        .flatMap(partition -> partition.holders().stream())
                        .filter(other -> !other.equals(node.id()))
                        .distinct()
                        .count();
                perSecond.accept(frames / RESTING_SECONDS);
                expect(
                        frames <= intervals * (1 + 2 * neighbours),
                        node.id() + " sends only what its own partitions need: " + frames + " frames, " + neighbours
                                + " neighbours");
            }
        }
        System.out.printf(
                Locale.ROOT,
                "at rest, a node outside the directory sends %d to %d frames per second%n",
                perSecond.getMin(),
                perSecond.getMax());
    }

    private void expect(boolean isMet, String target) {
        if (!isMet) {
            misses.add(target);
        }
    }
}
