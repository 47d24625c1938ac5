// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.Holding;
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
final class MoveScheduler {
    /** How many copies a node may receive at a time, and how many it may send. */
    private static final int MOVES_MAX = 8;

    private final ClusterView view;
    private final ReportIndex reportIndex;
    private final Optional<Plan> plan;
    private final Map<String, NodeEntry> nodes;
    private final Set<String> eligible;
    private final Capacities capacities;
    private final boolean mayFound;
    private final boolean isFounded;

    /** Orders lists. Zones count first, so that the partition survives the loss of one after each step. */
    private final Comparator<List<String>> spread;

    private final Map<String, Integer> receiving = new HashMap<>();
    private final Map<String, Integer> sending = new HashMap<>();

    /** The nodes that have not reported a copy that they should receive, and the new disks that a move would keep unready. */
    private final Set<String> starting = new HashSet<>();

    MoveScheduler(
            ClusterView view,
            Optional<Plan> plan,
            Map<String, NodeEntry> nodes,
            Set<String> eligible,
            Capacities capacities) {
        this.view = view;
        this.plan = plan;
        this.nodes = nodes;
        this.eligible = eligible;
        this.capacities = capacities;
        reportIndex = view.reportIndex();
        mayFound = mayFound(view);
        isFounded = view.isFounded();
        starting.addAll(isFounded ? MissingCopies.soonReady(view, plan) : Set.of());
        spread = Comparator.comparingLong(this::pairsInOneZone)
                .thenComparingLong(this::silent)
                .thenComparingLong(
                        wanted -> wanted.stream().filter(reportIndex::isFull).count())
                .thenComparingLong(
                        wanted -> -wanted.stream().filter(eligible::contains).count());
    }

    /** Rule 2: partitions are founded only while no node knows that they were. That needs the word of each wanted node. */
    static boolean mayFound(ClusterView view) {
        return !view.isFounded() && view.hasHeardAll();
    }

    /** Returns the holders of each group whose move makes progress, or is queued behind one that does. */
    static Set<String> progressing(ClusterView view, Optional<Plan> plan) {
        ReportIndex reports = view.reportIndex();
        Collection<Row> rows = view.table().rows().values();
        Set<String> holders = new HashSet<>();
        Set<String> busy = new HashSet<>();
        for (Row row : rows.stream().filter(reports::isMoving).toList()) {
            holders.addAll(row.getHoldersList());
            busy.addAll(Table.joining(row));
            reports.leader(row).ifPresent(busy::add);
        }
        for (Row row : rows) {
            List<String> target =
                    plan.map(known -> known.target(row.getPartition())).orElse(List.of());
            if (Table.joining(row).isEmpty() && PausedMoves.allows(view, row, target)) {
                reports.leader(row)
                        .filter(from -> Table.without(target, row.getHoldersList()).stream()
                                .anyMatch(to -> busy.contains(from) || busy.contains(to)))
                        .ifPresent(_ -> holders.addAll(row.getHoldersList()));
            }
        }
        return holders;
    }

    /** Returns the rows after their steps, in the same order. Partitions that lack a copy are served first. */
    List<Row> apply(List<Row> rows) {
        for (Row row : rows) {
            reportIndex
                    .leader(row)
                    .ifPresent(leader -> Table.joining(row).stream()
                            .filter(reportIndex::answers)
                            .forEach(node -> count(row, leader, node)));
        }
        SortedMap<Integer, Row> next = new TreeMap<>();
        rows.stream()
                .sorted(Comparator.comparingLong(this::answeringHolders))
                .forEachOrdered(row -> next.put(row.getPartition(), withDoubt(step(withEligibleLost(row)))));
        return List.copyOf(next.values());
    }

    /** A move that waits for a silent node, or for one that cannot take the copy, must not hold up those to others. */
    private void count(Row row, String leader, String joining) {
        Holding copy = reportIndex.of(row.getPartition()).get(joining);
        if (copy == null) {
            starting.add(joining);
        }
        if (copy == null || (copy.getProblem().isEmpty() && copy.getStage() != Holding.Stage.NOT_STARTED)) {
            sending.merge(leader, 1, Integer::sum);
        }
        receiving.merge(joining, 1, Integer::sum);
    }

    private Row withEligibleLost(Row row) {
        List<String> lost = row.getLostList().stream()
                .filter(node -> eligible.contains(node) && !isPassedOver(row, node))
                .toList();
        return row.toBuilder().clearLost().addAllLost(lost).build();
    }

    /** Returns whether the plan has another node for a lost copy, because its own node has no space for it. */
    private boolean isPassedOver(Row row, String node) {
        return capacities.lacksSpace(row, node)
                && plan.filter(known -> !known.target(row.getPartition()).contains(node))
                        .isPresent();
    }

    /**
     * Sets or clears the doubt of a row. A row is in doubt while its partition may add a voter that the row does not
     * name. This happens if the directory withdraws a list during a move, or has forgotten the list in a restore: the
     * autopilots may still act on it.
     *
     * <p>The doubt ends when the leader and a majority report that they use the present list, because each change needs
     * the agreement of a majority. Each doubt has a new number, so that an old report cannot clear it.
     */
    private Row withDoubt(Row row) {
        Row stored = view.table().row(row.getPartition());
        boolean forgets =
                view.isConfirmed(stored) ? !Table.named(row).containsAll(Table.joining(stored)) : view.isConfirmed(row);
        if (forgets && isFounded) {
            return row.toBuilder()
                    .setDoubt(view.identity().getHistoryId() + view.table().version() + 1)
                    .build();
        }
        return row.getDoubt() != 0 && reportIndex.clearsDoubt(row)
                ? row.toBuilder().clearDoubt().build()
                : row;
    }

    private Row step(Row row) {
        Optional<List<String>> target = target(row).filter(known -> PausedMoves.allows(view, row, known));
        if (mayFound && row.getPartition() != Names.DIRECTORY && !reportIndex.hasGroup(row.getPartition())) {
            return target.map(founders -> withFounders(row, founders)).orElse(row);
        }
        return reportIndex
                .leader(row)
                .filter(_ -> view.isConfirmed(row) && !row.getRestoring())
                .flatMap(leader -> target.flatMap(known -> nextList(row, known, leader)))
                .map(wanted -> withWanted(row, wanted))
                .orElse(row);
    }

    /** A lost copy returns to its node first. The plan may be missing for long, or may need a silent node. */
    private Optional<List<String>> target(Row row) {
        List<String> refilled = Table.refilled(row);
        boolean refills =
                row.getLostList().stream().anyMatch(node -> refilled.contains(node) && reportIndex.answers(node))
                        && isFounded;
        return refills ? Optional.of(refilled) : plan.map(known -> known.target(row.getPartition()));
    }

    private Optional<List<String>> nextList(Row row, List<String> target, String leader) {
        List<String> surplus = Table.without(row.getWantedList(), target);
        List<String> abandoned = Table.without(surplus, row.getHoldersList());
        if (!abandoned.isEmpty()) {
            // The plan has changed during a step, so the copy that was to be replaced stays.
            return Optional.of(Table.without(Table.named(row), abandoned));
        } else if (!mayBegin(row, target, surplus)) {
            return Optional.empty();
        } else if (row.getWantedCount() > target.size()) {
            return withoutOne(row.getWantedList(), surplus)
                    .min(Comparator.comparingLong(this::silent).thenComparing(spread));
        }
        return grow(row, target, surplus, leader);
    }

    private boolean mayBegin(Row row, List<String> target, List<String> surplus) {
        // A step may never end if it needs a node that is gone.
        boolean isOver = row.getHoldersList().equals(row.getWantedList()) || silent(surplus) > 0;
        // Rule 1: no further holder leaves until the partition has committed the last addition.
        return isOver && (Table.joining(row).isEmpty() || row.getWantedCount() < target.size());
    }

    /** Keeps each founder that may have begun, unless it is neither wanted nor running. */
    private Row withFounders(Row row, List<String> target) {
        Set<String> founders = new TreeSet<>(row.getWantedList());
        founders.removeIf(node -> !reportIndex.answers(node));
        for (String node : target) {
            if (founders.size() < target.size()) {
                founders.add(node);
            }
        }
        return withWanted(row, founders).toBuilder()
                .setConfirmedIn(view.identity().getHistoryId())
                .build();
    }

    /** Adds a node. Rule 1: if the list is full, the node replaces a holder, which the partition does in one change. */
    private Optional<List<String>> grow(Row row, List<String> target, List<String> surplus, String leader) {
        boolean lacksCopy = answeringHolders(row) < target.size();
        Optional<List<String>> next = Table.without(target, row.getWantedList()).stream()
                // Start the moves to a node one after another, or their costly steps would coincide. A busy node
                // reports its new copy later, and so gets the next move later.
                .filter(node -> lacksCopy || !starting.contains(node))
                .filter(node -> (isClean(row, node) && capacities.fits(row, node)) || isStillHolder(row, node))
                .filter(node ->
                        receiving.getOrDefault(node, 0) < MOVES_MAX && sending.getOrDefault(leader, 0) < MOVES_MAX)
                .map(node -> Stream.concat(row.getWantedList().stream(), Stream.of(node))
                        .toList())
                .flatMap(more -> more.size() > target.size() ? withoutOne(more, surplus) : Stream.of(more))
                .min(spread);
        next.map(wanted -> wanted.getLast()).ifPresent(joining -> {
            count(row, leader, joining);
            capacities.reserve(row, joining);
        });
        return next;
    }

    /** Rule 4: a partition comes to a node only after that node has reported that it has nothing of it. */
    private boolean isClean(Row row, String node) {
        return reportIndex.answers(node) && !reportIndex.of(row.getPartition()).containsKey(node);
    }

    /** The autopilot does not remove a leaving copy while its successor is gone, so that copy will never be clean. */
    private boolean isStillHolder(Row row, String node) {
        return reportIndex.answers(node) && row.getHoldersList().contains(node);
    }

    private static Stream<List<String>> withoutOne(List<String> wanted, List<String> surplus) {
        return surplus.stream().map(leaving -> Table.without(wanted, List.of(leaving)));
    }

    private long pairsInOneZone(List<String> wanted) {
        return wanted.stream()
                .flatMap(node -> wanted.stream().filter(other -> zone(other).equals(zone(node))))
                .count();
    }

    private String zone(String node) {
        return nodes.getOrDefault(node, NodeEntry.getDefaultInstance()).getZone();
    }

    private long answeringHolders(Row row) {
        return row.getHoldersCount() - silent(row.getHoldersList());
    }

    private long silent(List<String> wanted) {
        return wanted.stream().filter(node -> !reportIndex.answers(node)).count();
    }

    private static Row withWanted(Row row, Collection<String> wanted) {
        return row.toBuilder().clearWanted().addAllWanted(new TreeSet<>(wanted)).build();
    }
}
