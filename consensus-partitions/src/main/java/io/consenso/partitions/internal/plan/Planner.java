// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.plan;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Places copies: over the zones first, then where there is space, then evenly, then with few moves. The result depends only on
 * the arguments.
 */
public final class Planner {
    /** With fewer zones, one of them has half of the copies. */
    private static final int ZONES_MIN = 3;

    private static final int NODES_FOR_LARGE_DIRECTORY = 9;

    private final SortedMap<String, String> zones;
    private final List<String> nodes;
    private final Map<String, Integer> numbers = new HashMap<>();

    /** The number of the zone of each node. A node without a zone is one by itself. */
    private final int[] zoneOf;

    private final Function<String, Capacity> capacities;
    private final IntToLongFunction sizes;
    private boolean isLimited;

    /** Creates a planner for nodes that can take any copy. */
    public Planner(Map<String, String> zones) {
        this(zones, _ -> Capacity.UNLIMITED, _ -> 0);
    }

    /**
     * Creates a planner that respects the capacity of each node.
     *
     * @param zones the zone of each node that may hold copies; an empty text is none
     * @param sizes the size of each partition, in bytes
     */
    public Planner(Map<String, String> zones, Function<String, Capacity> capacities, IntToLongFunction sizes) {
        this.capacities = capacities;
        this.sizes = sizes;
        this.zones = new TreeMap<>(zones);
        nodes = List.copyOf(this.zones.keySet());
        List<String> named = List.copyOf(this.zones.values());
        zoneOf = new int[nodes.size()];
        for (int node = 0; node < nodes.size(); node++) {
            numbers.put(nodes.get(node), node);
            zoneOf[node] = named.get(node).isEmpty() ? node : named.indexOf(named.get(node));
        }
    }

    /** Returns why these nodes cannot hold this many copies, with the remedy. */
    public Optional<String> blocker(int copies) {
        Set<String> named = new TreeSet<>(zones.values());
        if (nodes.size() < copies) {
            return Optional.of(copies + " copies need " + copies + " nodes, but there are only " + nodes
                    + "; add nodes to the wanted members and start them, or set fewer copies");
        } else if (named.remove("") && !named.isEmpty()) {
            List<String> without =
                    nodes.stream().filter(node -> "".equals(zones.get(node))).toList();
            return Optional.of(
                    "some nodes have a zone, but " + without + " have none; give a zone to all nodes or to none");
        } else if (!named.isEmpty() && named.size() < Math.min(copies, ZONES_MIN)) {
            return Optional.of(copies + " copies need " + Math.min(copies, ZONES_MIN) + " zones, but there are only "
                    + named + "; add nodes in another zone, or give a zone to no node");
        }
        return Optional.empty();
    }

    /** Returns why the loss of one zone can cost a partition its majority, with the remedy. */
    public Optional<String> zoneRisk(int copies) {
        int inOneZone = perZoneMax(copies);
        if (zones.containsValue("") || 2 * inOneZone < copies) {
            return Optional.empty();
        }
        return Optional.of(
                "the partitions do not survive the loss of a zone, because one zone holds " + inOneZone + " of "
                        + copies + " copies; use 3 copies in 3 zones"
                        + (copies > ZONES_MIN ? ", or add nodes in other zones" : ", or give a zone to no node"));
    }

    /** Returns whether more capacity might have changed one of the results so far. */
    public boolean isLimited() {
        return isLimited;
    }

    /** Returns the sorted nodes that should hold each partition, given those that hold it now. */
    public List<List<String>> copies(List<List<String>> current, int copies) {
        int perZoneMax = perZoneMax(copies);
        return balance(current, copies, (_, node, places, leaving) -> {
            int inZone = 0;
            for (int other : places) {
                inZone += other != leaving && zoneOf[other] == zoneOf[node] ? 1 : 0;
            }
            return inZone < perZoneMax;
        });
    }

    /** Returns the nodes that should hold the directory: three, or five in a large set if no zone gets a majority. */
    public List<String> directory(List<String> current, int copies) {
        boolean isLarge = (nodes.size() >= NODES_FOR_LARGE_DIRECTORY || copies >= 5) && perZoneMax(5) <= 2;
        return copies(List.of(current), isLarge ? 5 : Math.min(3, nodes.size())).getFirst();
    }

    /** Returns the node that should lead each partition, as a list that is empty if it has no candidate. */
    public List<List<String>> leaders(List<List<String>> current, List<List<String>> candidates) {
        List<List<Integer>> allowed = numbered(candidates);
        return balance(current, 1, (item, node, _, _) -> allowed.get(item).contains(node));
    }

    /** Returns the smallest limit on the copies in one zone with which all copies have a place. */
    private int perZoneMax(int copies) {
        int[] counts = new int[zoneOf.length];
        Arrays.stream(zoneOf).forEach(zone -> counts[zone]++);
        return IntStream.range(1, copies)
                .filter(limit ->
                        Arrays.stream(counts).map(size -> Math.min(size, limit)).sum() >= copies)
                .findFirst()
                .orElse(copies);
    }

    private List<List<String>> balance(List<List<String>> current, int copies, Balancer.Rule rule) {
        Balancer balancer = new Balancer(nodes.stream().map(capacities).toList(), numbered(current), sizes, rule);
        List<List<Integer>> balanced = balancer.balance(copies);
        isLimited |= balancer.isLimited();
        return balanced.stream()
                .map(places -> places.stream().sorted().map(nodes::get).toList())
                .toList();
    }

    private List<List<Integer>> numbered(List<List<String>> lists) {
        return lists.stream()
                .map(names -> names.stream()
                        .flatMap(name -> Stream.ofNullable(numbers.get(name)))
                        .toList())
                .toList();
    }
}
