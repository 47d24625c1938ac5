// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Row;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Takes each row one step towards the plan. A step replaces, adds or removes one node in the list of its autopilots. */
final class Steps {
    /** How many copies a node may receive at a time, and how many it may send. */
    private static final int MOVES_MAX = 8;

    private final Round round;
    private final Survey survey;
    private final Optional<Plan> plan;
    private final Map<String, NodeEntry> nodes;
    private final Set<String> eligible;
    private final boolean mayFound;

    /** Orders lists. Zones count first, so that the partition survives the loss of one after each step. */
    private final Comparator<List<String>> spread;

    private final Map<String, Integer> receiving = new HashMap<>();
    private final Map<String, Integer> sending = new HashMap<>();

    /** The nodes that have not reported a copy that they should receive. */
    private final Set<String> starting = new HashSet<>();

    Steps(Round round, Optional<Plan> plan, Map<String, NodeEntry> nodes, Set<String> eligible) {
        this.round = round;
        this.plan = plan;
        this.nodes = nodes;
        this.eligible = eligible;
        survey = round.survey();
        mayFound = mayFound(round);
        spread = Comparator.comparingLong(this::pairsInOneZone)
                .thenComparingLong(this::silent)
                .thenComparingLong(
                        wanted -> -wanted.stream().filter(eligible::contains).count());
    }

    /** Rule 2: partitions are founded only while no node knows that they were. That needs the word of each wanted node. */
    static boolean mayFound(Round round) {
        return !round.isFounded() && round.hasHeardAll();
    }

    /** Returns the rows after their steps, in the same order. Partitions that lack a copy are served first. */
    List<Row> apply(List<Row> rows) {
        for (Row row : rows) {
            // A move that waits for a silent node must not hold up the others.
            survey.leader(row)
                    .ifPresent(leader -> row.getWantedList().stream()
                            .filter(node -> !row.getHoldersList().contains(node) && survey.answers(node))
                            .forEach(node -> count(row, leader, node)));
        }
        SortedMap<Integer, Row> next = new TreeMap<>();
        rows.stream()
                .sorted(Comparator.comparingLong(row ->
                        row.getHoldersList().stream().filter(survey::answers).count()))
                .forEachOrdered(row -> next.put(row.getPartition(), step(row)));
        return List.copyOf(next.values());
    }

    private void count(Row row, String leader, String joining) {
        if (!survey.of(row.getPartition()).containsKey(joining)) {
            starting.add(joining);
        }
        sending.merge(leader, 1, Integer::sum);
        receiving.merge(joining, 1, Integer::sum);
    }

    /** A lost copy returns to its node first. The plan may be missing for long, or may need a silent node. */
    private Row step(Row row) {
        if (!eligible.containsAll(row.getLostList())) {
            return row.toBuilder()
                    .clearLost()
                    .addAllLost(row.getLostList().stream()
                            .filter(eligible::contains)
                            .toList())
                    .build();
        }
        List<String> refilled = Table.refilled(row);
        boolean refills = row.getLostList().stream().anyMatch(node -> refilled.contains(node) && survey.answers(node))
                && round.isFounded();
        return refills
                ? step(row, refilled)
                : plan.map(known -> step(row, known.target(row.getPartition()))).orElse(row);
    }

    private Row step(Row row, List<String> target) {
        Optional<String> leader = survey.leader(row);
        if (mayFound && row.getPartition() != Names.DIRECTORY && !survey.hasGroup(row.getPartition())) {
            return withFounders(row, target);
        } else if (leader.isEmpty() || !round.isConfirmed(row) || row.getRestoring()) {
            return row;
        }
        List<String> surplus = row.getWantedList().stream()
                .filter(node -> !target.contains(node))
                .toList();
        if (!row.getHoldersList().containsAll(surplus)) {
            // The plan has changed during a step, so the copy that was to be replaced stays.
            Set<String> kept = Table.named(row);
            kept.removeIf(
                    node -> surplus.contains(node) && !row.getHoldersList().contains(node));
            return withWanted(row, kept);
        }
        // A step may never end if it needs a node that is gone.
        boolean mayBegin = row.getHoldersList().equals(row.getWantedList())
                || !surplus.stream().allMatch(survey::answers);
        // Rule 1: no further holder leaves until the partition has committed the last addition.
        boolean mayLeave = row.getHoldersList().containsAll(row.getWantedList());
        if (!mayBegin || (!mayLeave && row.getWantedCount() >= target.size())) {
            return row;
        } else if (row.getWantedCount() > target.size()) {
            return withoutOne(row.getWantedList(), surplus)
                    .min(Comparator.comparingLong(this::silent).thenComparing(spread))
                    .map(wanted -> withWanted(row, wanted))
                    .orElse(row);
        }
        return grow(row, target, surplus, leader.get());
    }

    /** Keeps each founder that may have begun, unless it is neither wanted nor running. */
    private Row withFounders(Row row, List<String> target) {
        Set<String> founders = new TreeSet<>(row.getWantedList());
        founders.removeIf(node -> !survey.answers(node));
        for (String node : target) {
            if (founders.size() < target.size()) {
                founders.add(node);
            }
        }
        return withWanted(row, founders).toBuilder()
                .setConfirmedIn(round.identity().getHistoryId())
                .build();
    }

    /** Adds a node. Rule 1: if the list is full, the node replaces a holder, which the partition does in one change. */
    private Row grow(Row row, List<String> target, List<String> surplus, String leader) {
        boolean lacksCopy =
                row.getHoldersList().stream().filter(survey::answers).count() < target.size();
        Optional<List<String>> next = target.stream()
                // One after another, or the costly steps of all moves would coincide. A busy node reports later.
                .filter(node -> lacksCopy || !starting.contains(node))
                .filter(node -> !row.getWantedList().contains(node))
                .filter(node -> isClean(row, node) || isStillHolder(row, node))
                .filter(node ->
                        receiving.getOrDefault(node, 0) < MOVES_MAX && sending.getOrDefault(leader, 0) < MOVES_MAX)
                .map(node -> Stream.concat(row.getWantedList().stream(), Stream.of(node))
                        .toList())
                .flatMap(more -> more.size() > target.size() ? withoutOne(more, surplus) : Stream.of(more))
                .min(spread);
        next.ifPresent(wanted -> count(row, leader, wanted.get(wanted.size() - 1)));
        return next.map(wanted -> withWanted(row, wanted)).orElse(row);
    }

    /** Rule 4: a partition comes to a node only after that node has reported that it has nothing of it. */
    private boolean isClean(Row row, String node) {
        return survey.answers(node) && !survey.of(row.getPartition()).containsKey(node);
    }

    /** The autopilot does not remove a leaving copy while its successor is gone, so that copy will never be clean. */
    private boolean isStillHolder(Row row, String node) {
        return survey.answers(node) && row.getHoldersList().contains(node);
    }

    private static Stream<List<String>> withoutOne(List<String> wanted, List<String> surplus) {
        return surplus.stream()
                .map(leaving ->
                        wanted.stream().filter(node -> !node.equals(leaving)).toList());
    }

    private long pairsInOneZone(List<String> wanted) {
        return wanted.stream()
                .flatMap(node -> wanted.stream().filter(other -> zone(other).equals(zone(node))))
                .count();
    }

    private String zone(String node) {
        return nodes.getOrDefault(node, NodeEntry.getDefaultInstance()).getZone();
    }

    private long silent(List<String> wanted) {
        return wanted.stream().filter(node -> !survey.answers(node)).count();
    }

    private static Row withWanted(Row row, Collection<String> wanted) {
        return row.toBuilder().clearWanted().addAllWanted(new TreeSet<>(wanted)).build();
    }
}
