// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.Row;
import java.util.Collections;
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

/** Takes each row one step towards the plan. A step adds one node to the list of its autopilots, or takes one away. */
final class Steps {
    /** How many copies a node may receive at a time, and how many it may send. */
    private static final int MOVES_MAX = 8;

    private final Round round;
    private final Survey survey;
    private final Plan plan;
    private final boolean mayFound;
    private final Map<String, Integer> receiving = new HashMap<>();
    private final Map<String, Integer> sending = new HashMap<>();

    /** The nodes that have not reported a copy that they should receive. */
    private final Set<String> starting = new HashSet<>();

    Steps(Round round, Plan plan) {
        this.round = round;
        this.plan = plan;
        survey = round.survey();
        mayFound = mayFound(round);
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

    private Row step(Row row) {
        List<String> target = plan.target(row.getPartition());
        Optional<String> leader = survey.leader(row);
        if (mayFound && row.getPartition() != Names.DIRECTORY && !survey.hasGroup(row.getPartition())) {
            return withFounders(row, target);
        } else if (leader.isEmpty() || !round.isConfirmed(row) || row.getRestoring()) {
            return row;
        }
        List<String> surplus = row.getWantedList().stream()
                .filter(node -> !target.contains(node))
                .toList();
        // A step may never end if it needs a node that is gone.
        boolean mayBegin = row.getHoldersList().equals(row.getWantedList())
                || !surplus.stream().allMatch(survey::answers);
        if (row.getWantedCount() > target.size()) {
            return shrink(row, surplus, mayBegin);
        }
        return mayBegin ? grow(row, target, leader.get()) : row;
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
        return row.toBuilder()
                .clearWanted()
                .addAllWanted(founders)
                .setConfirmedIn(round.identity().getHistoryId())
                .build();
    }

    private Row grow(Row row, List<String> target, String leader) {
        boolean lacksCopy =
                row.getHoldersList().stream().filter(survey::answers).count() < target.size();
        Optional<String> joining = target.stream()
                // One after another, or the costly steps of all moves would coincide. A busy node reports later.
                .filter(node -> lacksCopy || !starting.contains(node))
                .filter(node -> !row.getWantedList().contains(node))
                .filter(node -> isClean(row, node) || isStillHolder(row, node))
                .filter(node ->
                        receiving.getOrDefault(node, 0) < MOVES_MAX && sending.getOrDefault(leader, 0) < MOVES_MAX)
                .findFirst();
        if (joining.isEmpty()) {
            return row;
        }
        count(row, leader, joining.get());
        Set<String> wanted = new TreeSet<>(row.getWantedList());
        wanted.add(joining.get());
        return row.toBuilder().clearWanted().addAllWanted(wanted).build();
    }

    /** Rule 4: a partition comes to a node only after that node has reported that it has nothing of it. */
    private boolean isClean(Row row, String node) {
        return survey.answers(node) && !survey.of(row.getPartition()).containsKey(node);
    }

    /** The autopilot does not remove a leaving copy while its successor is gone, so that copy will never be clean. */
    private boolean isStillHolder(Row row, String node) {
        return survey.answers(node) && row.getHoldersList().contains(node);
    }

    private Row shrink(Row row, List<String> surplus, boolean mayBegin) {
        Optional<String> notAdded = surplus.stream()
                .filter(node -> !row.getHoldersList().contains(node))
                .findFirst();
        if (notAdded.isPresent()) {
            return without(row, notAdded.get());
        }
        // Rule 1: a holder leaves only after the partition has committed the addition of its successor.
        if (!mayBegin || !row.getHoldersList().containsAll(row.getWantedList())) {
            return row;
        }
        return without(
                row,
                Collections.min(
                        surplus,
                        Comparator.comparing(survey::answers)
                                .thenComparingLong(node -> -inZoneOf(node, row))
                                .thenComparing(plan.zones()::containsKey)));
    }

    /** The copy in the zone of the new one leaves, so that the partition survives the loss of a zone between its moves. */
    private long inZoneOf(String node, Row row) {
        return row.getWantedList().stream()
                .filter(other -> zone(other).equals(zone(node)))
                .count();
    }

    private String zone(String node) {
        Reports.Said said = survey.nodes().get(node);
        return said != null ? said.state().getZone() : plan.zones().getOrDefault(node, "");
    }

    private static Row without(Row row, String leaving) {
        return row.toBuilder()
                .clearWanted()
                .addAllWanted(row.getWantedList().stream()
                        .filter(node -> !node.equals(leaving))
                        .toList())
                .build();
    }
}
