// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.fixtures.Seeds;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static Map<String, String> nodes(int count, int zones) {
        Map<String, String> nodes = new TreeMap<>();
        IntStream.range(0, count).forEach(node -> nodes.put("n" + node, zones == 0 ? "" : "z" + node % zones));
        return nodes;
    }

    private static List<List<String>> none(int partitions) {
        return Collections.nCopies(partitions, List.of());
    }

    private static Map<String, Integer> loads(Map<String, String> nodes, List<List<String>> plan) {
        Map<String, Integer> loads = new TreeMap<>();
        nodes.keySet().forEach(node -> loads.put(node, 0));
        plan.forEach(holders -> holders.forEach(node -> loads.computeIfPresent(node, (_, load) -> load + 1)));
        return loads;
    }

    private static void assertEvenInEachZone(Map<String, String> nodes, List<List<String>> plan) {
        Map<String, IntSummaryStatistics> zones = new TreeMap<>();
        loads(nodes, plan)
                .forEach((node, load) -> zones.computeIfAbsent(
                                nodes.getOrDefault(node, ""), _ -> new IntSummaryStatistics())
                        .accept(load));
        assertThat(zones.values()).as("%s", nodes).allMatch(loads -> loads.getMax() - loads.getMin() <= 1);
    }

    /** Checks the plan from one set of nodes to another, and returns it. */
    private static List<List<String>> replan(List<List<String>> before, Map<String, String> nodes, int copies) {
        Planner planner = new Planner(nodes);
        List<List<String>> after = planner.copies(before, copies);
        assertThat(after)
                .allMatch(holders ->
                        Set.copyOf(holders).size() == copies && nodes.keySet().containsAll(holders));
        if (!nodes.containsValue("") && copies <= 3) {
            assertThat(after)
                    .allMatch(holders ->
                            holders.stream().map(nodes::get).distinct().count() == copies);
        }
        assertEvenInEachZone(nodes, after);
        assertThat(planner.copies(after, copies)).as("a reached plan stays").isEqualTo(after);
        List<List<String>> leaders = planner.leaders(none(after.size()), after);
        assertEvenInEachZone(nodes, leaders);
        assertThat(planner.leaders(leaders, after)).isEqualTo(leaders);
        assertThat(IntStream.range(0, after.size()))
                .allMatch(partition ->
                        after.get(partition).contains(leaders.get(partition).getFirst()));
        return after;
    }

    /** No plan with these loads needs fewer moves than the nodes gain in all. */
    private static void assertFewMoves(List<List<String>> before, Map<String, String> nodes, List<List<String>> after) {
        Map<String, Integer> had = loads(nodes, before);
        long least = loads(nodes, after).entrySet().stream()
                .mapToLong(now -> Math.max(0, now.getValue() - had.getOrDefault(now.getKey(), 0)))
                .sum();
        long moves = IntStream.range(0, after.size())
                .mapToLong(partition -> after.get(partition).stream()
                        .filter(node -> !before.get(partition).contains(node))
                        .count())
                .sum();
        assertThat(moves)
                .as("%s partitions from %s to %s", after.size(), had, nodes)
                .isLessThanOrEqualTo(least + least / 10);
    }

    @Test
    @Tag("slow")
    void plansAreSpreadEvenAndStable() {
        for (int seed = 0; seed < Seeds.share(500); seed++) {
            RandomGenerator random = new SplittableRandom(seed);
            int copies = random.nextInt(1, 6);
            int zones = random.nextBoolean() ? 0 : random.nextInt(3, 6);
            List<List<String>> plan = none(random.nextInt(1, 100));
            for (int change = 0; change < 3; change++) {
                Map<String, String> nodes = nodes(random.nextInt(5, 14), zones);
                if (nodes.size() > 8) {
                    nodes.remove("n" + random.nextInt(8));
                }
                plan = replan(plan, nodes, copies);
            }
        }
    }

    @Test
    @Tag("slow")
    void growingAndShrinkingTakeFewMoves() {
        for (int zones : new int[] {0, 3}) {
            for (int from = 3; from <= 12; from++) {
                List<List<String>> before = replan(none(64), nodes(from, zones), 3);
                for (int to = 3; to <= 12; to += Seeds.stride()) {
                    assertFewMoves(before, nodes(to, zones), replan(before, nodes(to, zones), 3));
                }
            }
        }
    }

    @Test
    @Tag("long")
    void aHundredNodesGetTenMore() {
        for (int zones : new int[] {0, 3, 5}) {
            List<List<String>> before = replan(none(2_000), nodes(100, zones), 3);
            List<List<String>> after = replan(before, nodes(110, zones), 3);
            assertFewMoves(before, nodes(110, zones), after);
            assertFewMoves(after, nodes(100, zones), replan(after, nodes(100, zones), 3));
        }
    }

    @Test
    void aZoneWithHalfOfTheCopiesIsARisk() {
        assertThat(IntStream.rangeClosed(1, 9)
                        .filter(copies ->
                                new Planner(nodes(9, 3)).zoneRisk(copies).isPresent()))
                .containsExactly(1, 2, 4);
        assertThat(new Planner(nodes(4, 4)).zoneRisk(4)).isEmpty();
        assertThat(new Planner(nodes(4, 0)).zoneRisk(2)).isEmpty();
        Map<String, String> lopsided = nodes(5, 1);
        lopsided.putAll(Map.of("n0", "a", "n1", "b"));
        assertThat(new Planner(lopsided).zoneRisk(5)).isPresent();
    }

    @Test
    @Tag("slow")
    void plansComeToRestOnAnyDisksAndFillNone() {
        for (int seed = 0; seed < Seeds.share(3_000); seed++) {
            RandomGenerator random = new SplittableRandom(seed);
            Map<String, String> nodes = nodes(random.nextInt(4, 10), random.nextBoolean() ? 0 : 3);
            long[] sizes = random.longs(random.nextInt(1, 30), 1, 100).toArray();
            Map<String, Long> volumes = new TreeMap<>();
            nodes.keySet().forEach(node -> volumes.put(node, random.nextLong(100L * sizes.length)));
            List<List<String>> plan = new Planner(nodes(4, 3)).copies(none(sizes.length), 3);
            List<List<String>> before = List.of();
            for (int round = 0; !plan.equals(before); round++) {
                assertThat(round).as("seed %s", seed).isLessThan(40);
                before = plan;
                Function<String, Capacity> had = capacities(before, sizes, volumes);
                plan = new Planner(nodes, had, partition -> sizes[partition]).copies(before, 3);
                Function<String, Capacity> has = capacities(plan, sizes, volumes);
                assertThat(plan).allMatch(holders -> holders.size() == 3);
                assertThat(nodes.keySet())
                        .allMatch(node ->
                                has.apply(node).fits(0) || !had.apply(node).fits(0));
            }
        }
    }

    private static Function<String, Capacity> capacities(
            List<List<String>> plan, long[] sizes, Map<String, Long> volumes) {
        return node -> {
            LongSummaryStatistics held = IntStream.range(0, sizes.length)
                    .filter(partition -> plan.get(partition).contains(node))
                    .mapToLong(partition -> sizes[partition])
                    .summaryStatistics();
            long free = Math.max(0, volumes.getOrDefault(node, 0L) - held.getSum());
            return new Capacity(free, held.getSum(), free > 0 ? Integer.MAX_VALUE : (int) held.getCount() * 9 / 10);
        };
    }

    @Test
    void theDirectoryHasFiveNodesOnlyIfNoZoneGetsAMajority() {
        assertThat(new Planner(nodes(6, 3)).directory(List.of("n0", "n1", "n3"), 3))
                .hasSize(3)
                .contains("n1")
                .containsAnyOf("n2", "n5");
        assertThat(new Planner(nodes(9, 3)).directory(List.of(), 3)).hasSize(5);
        Map<String, String> lopsided = nodes(9, 1);
        lopsided.putAll(Map.of("n0", "a", "n1", "b"));
        assertThat(new Planner(lopsided).directory(List.of(), 3)).hasSize(3).contains("n0", "n1");
    }
}
