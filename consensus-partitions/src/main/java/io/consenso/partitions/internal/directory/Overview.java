// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.ForeignText;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.plan.Planner;
import io.consenso.partitions.proto.Assignment;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Picture;
import io.consenso.partitions.proto.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives from the committed table what the nodes and the operators are told. */
final class Overview {
    private static final int ADVICE_MAX = 8;
    private static final int NAMED_MAX = 5;

    private final ClusterView view;
    private final ReportIndex reportIndex;
    private final Optional<Plan> plan;
    private final SortedMap<String, NodeEntry> nodes = new TreeMap<>();
    private final List<String> advice = new ArrayList<>();
    private final Set<String> shortOfSpace;
    private final Set<String> moving;

    /** A pause, small disks and unsafe zones may last for ever, so they do not count. */
    private final boolean hasProblems;

    private @Nullable Picture picture;

    /** @param blocker why there is no plan */
    Overview(ClusterView view, Optional<Plan> plan, Optional<String> blocker, Capacities capacities) {
        this.view = view;
        this.plan = plan;
        reportIndex = view.reportIndex();
        view.table().header().getNodesList().forEach(node -> nodes.put(node.getId(), node));
        List<String> problems = Stream.of(lost(), blocker.stream(), silent(), ofNodes(), halted(), stuck())
                .flatMap(lines -> lines)
                .limit(ADVICE_MAX)
                .toList();
        shortOfSpace = plan.map(known -> known.shortOfSpace(view, capacities)).orElse(Set.of());
        moving = MoveScheduler.progressing(view, plan);
        hasProblems = !problems.isEmpty();
        PausedMoves.advice(view).ifPresent(advice::add);
        advice.addAll(problems);
        listed(List.copyOf(shortOfSpace)).map(this::aboutDisks).ifPresent(advice::add);
        plan.flatMap(known ->
                        new Planner(known.zones()).zoneRisk(view.settings().copies()))
                .ifPresent(advice::add);
    }

    List<String> advice() {
        return advice;
    }

    boolean isMovingFor(String node) {
        return moving.contains(node);
    }

    boolean isLimitedBySpace() {
        return !shortOfSpace.isEmpty()
                || plan.filter(known -> known.basis().isLimited()).isPresent();
    }

    private String aboutDisks(String named) {
        return "the disks of " + named + " have too little space, and copies move only to nodes that have enough;"
                + " if that lasts, enlarge these disks, or add nodes"
                + (view.settings().zone().isEmpty() ? "" : " in their zones");
    }

    private Stream<Row> rows() {
        return IntStream.range(0, view.settings().count()).mapToObj(view.table()::row);
    }

    private Stream<String> lost() {
        if (!view.isFounded() || (view.isInGracePeriod() && !view.hasHeardAll())) {
            return Stream.empty();
        }
        List<Row> leaderless =
                rows().filter(row -> reportIndex.leader(row).isEmpty()).toList();
        Predicate<Row> hasBackup = row ->
                !reportIndex.at(row.getPartition(), Holding.Stage.RESTORED).isEmpty();
        Predicate<Row> isLost = hasBackup.negate().and(row -> !reportIndex.hasGroup(row.getPartition()));
        return Stream.of(
                        about(
                                leaderless.stream().filter(isLost),
                                "have no data on any node that answers, and wait. Start the nodes that"
                                        + " hold them. If all their disks are lost, restore a backup of each on one node"),
                        about(
                                rows().filter(hasBackup),
                                "have a restored backup. It is used when all wanted nodes answer, and none"
                                        + " has another backup or other data of the partition"),
                        about(
                                leaderless.stream().filter(isLost.or(hasBackup).negate()),
                                "have no leader; see the health of their holders"))
                .flatMap(Optional::stream);
    }

    private static Optional<String> about(Stream<Row> rows, String text) {
        return listed(rows.map(Row::getPartition).toList()).map(numbers -> "the partitions " + numbers + " " + text);
    }

    static Optional<String> listed(List<?> all) {
        int shown = Math.min(all.size(), NAMED_MAX);
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        all.subList(0, shown) + (shown < all.size() ? " and " + (all.size() - shown) + " more" : ""));
    }

    private Stream<String> silent() {
        Set<String> wanted = view.list().members().keySet();
        return listed(Table.without(wanted, reportIndex.nodes().keySet())).stream()
                .map(silent -> silent + " do not report; start them with the same name and number of partitions, or"
                        + " take them from the wanted members");
    }

    private Stream<String> ofNodes() {
        return reportIndex.nodes().entrySet().stream()
                .filter(node -> !node.getValue().holdings().getProblem().isEmpty())
                .map(node -> node.getKey() + ": "
                        + ForeignText.line(node.getValue().holdings().getProblem()));
    }

    private Stream<String> halted() {
        return reportIndex.nodes().entrySet().stream()
                .flatMap(node -> node.getValue().holdings().getPartitionsList().stream()
                        .filter(Holding::getHalted)
                        .limit(1)
                        .map(holding -> node.getKey() + ": " + view.settings().group(holding.getPartition()) + " "
                                + ForeignText.line(holding.getProblem())
                                + "; remove the cause, and restart that node"));
    }

    private Stream<String> stuck() {
        return view.table().rows().values().stream()
                .flatMap(row -> whyStuck(row)
                        .map(cause -> "the move of " + view.settings().group(row.getPartition())
                                + " makes no progress: " + cause)
                        .stream());
    }

    /** While a copy joins, the others only wait for it, so it alone knows whether the move is stuck. */
    private Optional<String> whyStuck(Row row) {
        Map<String, Holding> stalled = new TreeMap<>(reportIndex.of(row.getPartition()));
        stalled.values().removeIf(copy -> copy.getProblem().isEmpty() || copy.getHalted());
        if (stalled.isEmpty() || reportIndex.leader(row).isEmpty()) {
            return Optional.empty();
        } else if (row.getHoldersList().equals(row.getWantedList())) {
            return listed(Table.without(stalled.keySet(), row.getHoldersList()))
                    .map(left -> left + " cannot delete the old copy; they must reach " + row.getHoldersList());
        }
        return stalled.keySet().containsAll(Table.joining(row))
                ? Optional.of(stalled.entrySet().stream()
                        .map(each -> each.getKey() + ": "
                                + ForeignText.line(each.getValue().getProblem()))
                        .collect(Collectors.joining("; ")))
                : Optional.empty();
    }

    /** Returns for each node that answers the rows of the partitions that it has or should have. */
    Map<String, Assignment> assignments() {
        boolean mayFound = MoveScheduler.mayFound(view);
        Map<String, List<Duty>> duties = new TreeMap<>();
        reportIndex.nodes().keySet().forEach(node -> duties.put(node, new ArrayList<>()));
        for (Row row : view.table().rows().values()) {
            if (view.isConfirmed(row)) {
                Duty duty = duty(row, mayFound);
                Stream.concat(row.getWantedList().stream(), reportIndex.of(row.getPartition()).keySet().stream())
                        .distinct()
                        .flatMap(node -> Stream.ofNullable(duties.get(node)))
                        .forEach(list -> list.add(duty));
            }
        }
        List<NodeEntry> directory = view.table().nodesOf(Names.DIRECTORY);
        Map<String, String> missing = MissingCopies.reasons(view, plan);
        Map<String, Assignment> assignments = new TreeMap<>();
        duties.forEach((node, own) -> assignments.put(
                node,
                Assignment.newBuilder()
                        .setFounded(view.table().header().getFounded())
                        .setMissingCopy(missing.getOrDefault(node, ""))
                        .setRun(reportIndex.run(node))
                        .addAllDuties(own)
                        .addAllNodes(own.stream()
                                .flatMap(duty -> duty.getWantedList().stream())
                                .distinct()
                                .flatMap(named -> Stream.ofNullable(nodes.get(named)))
                                .toList())
                        .addAllDirectory(directory)
                        .build()));
        return assignments;
    }

    private Duty duty(Row row, boolean mayFound) {
        int partition = row.getPartition();
        Duty.Builder duty = Duty.newBuilder()
                .setPartition(partition)
                .setMembersIndex(row.getMembersIndex())
                .addAllHolders(row.getHoldersList())
                .addAllWanted(row.getWantedList())
                .setDoubt(row.getDoubt())
                .setFailed(reportIndex.hasFailed(row))
                .setMayFound(mayFound && partition != Names.DIRECTORY && !reportIndex.hasGroup(partition));
        if (row.hasIdentity() && !row.getRestoring()) {
            duty.setIdentity(row.getIdentity()).addAllFormer(row.getFormerList());
        }
        plan.flatMap(known -> known.leader(partition))
                .filter(node -> reportIndex.isReady(partition, node))
                .ifPresent(duty::setLeader);
        return duty.build();
    }

    Picture picture() {
        if (picture == null) {
            picture = draw();
        }
        return picture;
    }

    private Picture draw() {
        Map<String, Integer> positions = new HashMap<>();
        Picture.Builder all = Picture.newBuilder()
                .setLayout(view.settings().layout())
                .setCopies(view.settings().copies());
        nodes.forEach((id, node) -> {
            positions.put(id, positions.size());
            all.addNodes(placed(node));
        });
        Row directory = view.table().row(Names.DIRECTORY);
        rows().forEachOrdered(row -> all.addPartitions(placed(row, positions)));
        return all.setDirectory(placed(directory, positions))
                .setSettled(view.table().header().getFounded()
                        && !hasProblems
                        && isSettled(directory)
                        && rows().allMatch(this::isSettled))
                .addAllAdvice(advice())
                .setPause(view.table().header().getPause())
                .build();
    }

    private Picture.PlacedNode.Builder placed(NodeEntry node) {
        Picture.PlacedNode.Builder placed = Picture.PlacedNode.newBuilder().setEntry(node);
        Reports.NodeReport report = reportIndex.nodes().get(node.getId());
        if (report == null) {
            return placed.setSilent(true);
        } else if (report.state().hasFreeBytes()) {
            placed.setFreeBytes(report.state().getFreeBytes());
        }
        return placed.setSizeBytes(report.holdings().getPartitionsList().stream()
                .mapToLong(Holding::getSizeBytes)
                .sum());
    }

    private Picture.PlacedPartition.Builder placed(Row row, Map<String, Integer> positions) {
        Function<List<String>, List<Integer>> numbered = ids ->
                ids.stream().flatMap(id -> Stream.ofNullable(positions.get(id))).toList();
        Picture.PlacedPartition.Builder placed = Picture.PlacedPartition.newBuilder()
                .setIdentity(row.getIdentity())
                .addAllHolders(numbered.apply(row.getHoldersList()))
                .setSizeBytes(reportIndex.sizeBytes(row.getPartition()))
                .setFailedCopies(reportIndex.failedHolders(row).size())
                .addAllWanted(numbered.apply(row.getWantedList()))
                .addAllTarget(numbered.apply(
                        plan.map(known -> known.target(row.getPartition())).orElse(row.getWantedList())));
        reportIndex.leader(row).map(positions::get).ifPresent(placed::setLeader);
        return placed;
    }

    private boolean isSettled(Row row) {
        int partition = row.getPartition();
        List<String> holders = row.getHoldersList();
        return plan.isPresent()
                && view.isConfirmed(row)
                && holders.equals(row.getWantedList())
                && holders.equals(plan.get().target(partition))
                && reportIndex.of(partition).size() == holders.size()
                && holders.stream().allMatch(node -> reportIndex.isReady(partition, node))
                && (partition == Names.DIRECTORY
                        || reportIndex.leader(row).equals(plan.get().leader(partition)));
    }
}
