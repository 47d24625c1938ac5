// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Puts items on nodes so that the loads are as even as a rule allows, and few items leave the nodes that have them.
 *
 * <p>It fills the vacancies greedily. Then it shifts load along the cheapest paths from the fullest node to one that has at
 * least two items less, as in the semi-matchings of Harvey, Ladner, Lovasz and Tamir (2003). Where no such path is left,
 * the loads are optimal, unless the {@link Capacity} of a node is in the way. Items and nodes are numbered from 0.
 */
final class Balancer {
    /** One moved copy outweighs all preferences among the items. */
    private static final int MOVE_COST = 1 << 10;

    private static final int UNREACHED = Integer.MAX_VALUE;

    private final List<List<Integer>> origins;
    private final Rule rule;
    private final IntToLongFunction sizes;

    /** What each node can still take. An item that leaves its origin frees nothing, because it may leave last. */
    private final List<Capacity> capacities;

    private final List<List<Integer>> places = new ArrayList<>();
    private final List<Set<Integer>> items = new ArrayList<>();

    private boolean isLimited;

    /** Says where an item may be. */
    interface Rule {
        /** Returns whether the node may have the item together with the nodes in {@code places} except {@code leaving}. */
        boolean allows(int item, int node, List<Integer> places, int leaving);
    }

    /** The last step of the cheapest known path to a node. */
    private record Shift(int item, int from, int cost) {}

    Balancer(List<Capacity> capacities, List<List<Integer>> origins, IntToLongFunction sizes, Rule rule) {
        this.capacities = new ArrayList<>(capacities);
        this.origins = origins;
        this.sizes = sizes;
        this.rule = rule;
        for (int node = 0; node < capacities.size(); node++) {
            items.add(new LinkedHashSet<>());
        }
        for (int item = 0; item < origins.size(); item++) {
            places.add(new ArrayList<>());
            for (int node : origins.get(item)) {
                put(item, node);
            }
        }
    }

    /** Returns the nodes of each item: as many as {@code copies}, or as the rule allows. */
    List<List<Integer>> balance(int copies) {
        for (int item = 0; item < origins.size(); item++) {
            trim(item, copies);
        }
        for (int item = 0; item < origins.size(); item++) {
            fill(item, copies);
        }
        level();
        for (int node = 0; node < items.size(); node++) {
            shed(node);
        }
        return places;
    }

    /** Returns whether the capacity of a node may have affected the result. */
    boolean isLimited() {
        return isLimited;
    }

    private int load(int node) {
        return items.get(node).size();
    }

    private void put(int item, int node) {
        places.get(item).add(node);
        items.get(node).add(item);
        charge(item, node, sizes.applyAsLong(item));
    }

    private void take(int item, int node) {
        places.get(item).remove(Integer.valueOf(node));
        items.get(node).remove(item);
        charge(item, node, -sizes.applyAsLong(item));
    }

    private void charge(int item, int node, long bytes) {
        if (!origins.get(item).contains(node)) {
            capacities.set(node, capacities.get(node).after(bytes));
        }
    }

    private boolean fitsEasily(int item, int node) {
        boolean fits = capacities.get(node).fitsEasily(sizes.applyAsLong(item))
                || origins.get(item).contains(node);
        isLimited |= !fits;
        return fits;
    }

    /** Keeps the item on the emptiest of its nodes that the rule allows together. */
    private void trim(int item, int copies) {
        List<Integer> before = new ArrayList<>(places.get(item));
        before.sort(Comparator.comparingInt(this::load));
        before.forEach(node -> take(item, node));
        for (int node : before) {
            if (places.get(item).size() < copies && mayShift(item, -1, node)) {
                put(item, node);
            }
        }
    }

    /** An item that fits nowhere still gets a node, and waits for it. Otherwise it would lose a copy. */
    private void fill(int item, int copies) {
        for (int missing = copies - places.get(item).size(); missing > 0; missing--) {
            emptiest(item, -1, node -> fitsEasily(item, node))
                    .or(() -> emptiest(item, -1, node -> capacities.get(node).fits(sizes.applyAsLong(item))))
                    .or(() -> emptiest(item, -1, _ -> true))
                    .ifPresent(node -> put(item, node));
        }
    }

    /** Takes the largest items from a node that has too many. */
    private void shed(int from) {
        List<Integer> largestFirst = new ArrayList<>(items.get(from));
        largestFirst.sort(Comparator.comparingLong(item -> -sizes.applyAsLong(item)));
        for (int item : largestFirst) {
            if (load(from) <= capacities.get(from).copiesMax()) {
                return;
            }
            emptiest(item, from, node -> load(node) < capacities.get(node).copiesMax() && fitsEasily(item, node))
                    .ifPresent(node -> {
                        take(item, from);
                        put(item, node);
                    });
        }
    }

    private Optional<Integer> emptiest(int item, int from, IntPredicate hasSpace) {
        int best = -1;
        for (int node = 0; node < items.size(); node++) {
            if ((best < 0 || rank(item, node) < rank(item, best))
                    && mayShift(item, from, node)
                    && hasSpace.test(node)) {
                best = node;
            }
        }
        return best < 0 ? Optional.empty() : Optional.of(best);
    }

    /** Scatters the items among equally loaded nodes, so that many nodes share the work of one that fails. */
    private long rank(int item, int node) {
        long mixed = (item * 0x9E3779B97F4A7C15L + node + 1) * 0xBF58476D1CE4E5B9L;
        return ((long) load(node) << 32) | (((mixed ^ (mixed >>> 31)) * 0x94D049BB133111EBL) >>> 32);
    }

    private boolean mayShift(int item, int from, int to) {
        return !places.get(item).contains(to) && rule.allows(item, to, places.get(item), from);
    }

    private void level() {
        Set<Integer> open =
                new TreeSet<>(IntStream.range(0, items.size()).boxed().toList());
        while (!open.isEmpty()) {
            int fullest = Collections.max(open, Comparator.comparingInt(this::load));
            if (open.stream().allMatch(node -> load(node) + 1 >= load(fullest))) {
                return;
            }
            relieve(fullest, open);
        }
    }

    /** Searches like Dijkstra. If there is no path, no node that it has reached can give or take an item any more. */
    private void relieve(int source, Set<Integer> open) {
        Map<Integer, Shift> reached = new HashMap<>(Map.of(source, new Shift(-1, -1, 0)));
        Set<Integer> unvisited = new TreeSet<>(open);
        Comparator<Integer> nearest = Comparator.<Integer>comparingInt(node -> cost(reached, node) / MOVE_COST)
                .thenComparingInt(this::load);
        int node = source;
        while (load(node) + 2 > load(source)) {
            unvisited.remove(node);
            expand(node, reached, unvisited);
            Optional<Integer> next =
                    unvisited.stream().filter(reached::containsKey).min(nearest);
            if (next.isEmpty()) {
                open.removeAll(reached.keySet());
                return;
            }
            node = next.get();
        }
        for (Shift shift : path(reached, node)) {
            take(shift.item(), shift.from());
            put(shift.item(), node);
            node = shift.from();
        }
    }

    private static int cost(Map<Integer, Shift> reached, int node) {
        Shift shift = reached.get(node);
        return shift == null ? UNREACHED : shift.cost();
    }

    /** Returns the shifts that lead to the node, the last one first. */
    private static List<Shift> path(Map<Integer, Shift> reached, int node) {
        List<Shift> path = new ArrayList<>();
        for (Shift shift = reached.get(node); shift != null && shift.from() >= 0; shift = reached.get(shift.from())) {
            path.add(shift);
        }
        return path;
    }

    private void expand(int from, Map<Integer, Shift> reached, Set<Integer> unvisited) {
        int base = cost(reached, from) / MOVE_COST * MOVE_COST;
        Set<Integer> movable = new LinkedHashSet<>(items.get(from));
        // The rule has not been asked about two shifts of one item.
        path(reached, from).forEach(shift -> movable.remove(shift.item()));
        for (int item : movable) {
            List<Integer> origin = origins.get(item);
            // Items that have moved least go first, because the copies of one item move one after the other.
            int moved = (int) places.get(item).stream()
                    .filter(node -> !origin.contains(node))
                    .count();
            boolean leavesOrigin = origin.contains(from);
            for (int to : unvisited) {
                int cost = base + moved + (leavesOrigin && !origin.contains(to) ? MOVE_COST : 0);
                if (cost < cost(reached, to) && mayShift(item, from, to) && fitsEasily(item, to)) {
                    reached.put(to, new Shift(item, from, cost));
                }
            }
        }
    }
}
