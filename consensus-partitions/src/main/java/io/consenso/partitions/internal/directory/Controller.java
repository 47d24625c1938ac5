// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.WantedList;
import io.consenso.partitions.internal.plan.Planner;
import io.consenso.partitions.proto.Assignment;
import io.consenso.partitions.proto.Identity;
import io.consenso.partitions.proto.Layout;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Pause;
import io.consenso.partitions.proto.Picture;
import io.consenso.partitions.proto.Reply;
import io.consenso.partitions.proto.Report;
import io.consenso.partitions.proto.Row;
import io.consenso.partitions.proto.TableChange;
import io.consenso.partitions.proto.TableHeader;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs on the leader of the directory, for one epoch. It takes the reports of the nodes, logs corrections and steps, and
 * tells each node the committed rows that concern it. Lane of the channel only.
 */
public final class Controller {
    private static final Logger LOG = ForeignText.logger(Controller.class);

    /** Keeps a command below 4 MiB even with the longest ids. The other rows follow in the next round. */
    private static final int CHANGED_ROWS_MAX = 400;

    private final Settings settings;
    private final Replica replica;
    private final DirectoryMachine machine;
    private final Host.Lane lane;
    private final Supplier<WantedList> lists;
    private final Host host;
    private final String self;
    private final Reports reports;
    private final VersionMonitor versions;
    private final Map<String, Versioned> assignments = new HashMap<>();
    private long lastVersion;
    private long listSinceNanos;
    private boolean isProposing;
    private boolean isClosed;

    /** Whether a change of this leader was applied, so that the table has all earlier ones. */
    private boolean isCurrent;

    private Pause requestedPause = Pause.getDefaultInstance();
    private @Nullable Inputs decidedOn;
    private Optional<Plan> plan = Optional.empty();
    private Optional<Overview> overview = Optional.empty();
    private long plannedAtNanos;

    private record Versioned(long version, Assignment assignment) {}

    /** While these stay the same, there is nothing to decide. */
    private record Inputs(
            long table,
            long reports,
            Set<String> answering,
            Set<String> survivors,
            Set<String> overdue,
            Set<String> unavailable,
            WantedList list,
            boolean isInGracePeriod) {}

    public Controller(
            Settings settings, Replica replica, DirectoryMachine machine, Host.Lane lane, Supplier<WantedList> lists) {
        this.settings = settings;
        this.replica = replica;
        this.machine = machine;
        this.lane = lane;
        this.lists = lists;
        host = replica.node().host();
        self = replica.node().self().value();
        reports = new Reports(settings, host);
        versions = new VersionMonitor(settings, self, reports);
        lastVersion = host.random().nextLong();
        listSinceNanos = host.nanoTime();
    }

    private Identity identity() {
        return Identities.encode(replica.identity().orElseThrow());
    }

    private Optional<String> refusal(String node, Layout layout) {
        TableHeader header = machine.table().header();
        return Layouts.conflict(
                node, layout, "the directory", header.hasLayout() ? header.getLayout() : settings.layout());
    }

    public Reply.Builder onReport(String node, Report report) {
        Optional<String> refusal = refusal(self, settings.layout())
                .or(() -> refusal(node, report.getState().getLayout()));
        Reply.Builder reply = refusal.isPresent()
                ? Reply.newBuilder().setRefusal(refusal.get())
                : reports.add(node, report, host.nanoTime());
        Versioned own = refusal.isPresent() ? null : assignments.get(node);
        if (own != null && own.version() != report.getAssignmentVersion()) {
            reply.setAssignmentVersion(own.version()).setAssignment(own.assignment());
        }
        overview.ifPresent(known -> reply.setAdvice(String.join("; ", versions.withAdvice(known.advice())))
                .setMoving(known.isMovingFor(node)));
        reply.setVersion(versions.version());
        return reply.setSequence(report.getSequence()).setDirectory(identity());
    }

    /** Returns the wanted nodes that may not know this leader. */
    public List<String> silentNodes() {
        long nowNanos = host.nanoTime();
        return lists.get().members().keySet().stream()
                .filter(node -> reports.silentNanos(node, nowNanos) > settings.settleNanos())
                .toList();
    }

    /** Returns the placement, once the nodes have had the time to report. */
    public Optional<Picture> picture() {
        return overview.map(Overview::picture).map(versions::addTo);
    }

    /** Logs the pause or its end soon, unless the request is outdated. */
    public void onPauseRequest(Pause next) {
        if (isNext(next)) {
            requestedPause = next;
        }
    }

    private boolean isNext(Pause pause) {
        return pause.getVersion() == machine.table().header().getPause().getVersion() + 1;
    }

    /** Decides, if anything has changed. */
    public void tick() {
        versions.update(lists.get(), machine.table(), host.nanoTime());
        if (isProposing || isClosed || refusal(self, settings.layout()).isPresent()) {
            return;
        } else if (!isCurrent) {
            propose(TableChange.newBuilder().setVersion(machine.table().version()));
            return;
        } else if (isNext(requestedPause)) {
            Table now = machine.table();
            propose(TableChange.newBuilder()
                    .setVersion(now.version())
                    .setHeader(now.header().toBuilder().setPause(requestedPause)));
            requestedPause = Pause.getDefaultInstance();
            return;
        }
        long nowNanos = host.nanoTime();
        WantedList list = lists.get();
        listSinceNanos = list.isSettled() ? listSinceNanos : nowNanos;
        expirePlan(nowNanos);
        Table table = machine.table();
        SortedMap<String, Reports.NodeReport> fresh = reports.fresh(nowNanos);
        // Until then, a node that has not reported may only be looking for this leader.
        boolean isComplete = list.members().keySet().stream()
                .allMatch(
                        node -> fresh.containsKey(node) || reports.silentNanos(node, nowNanos) > settings.freshNanos());
        Inputs inputs = new Inputs(
                table.version(),
                reports.revision(),
                fresh.keySet(),
                reports.survivors(),
                overdue(list, nowNanos),
                list.members().keySet().stream()
                        .filter(node -> reports.isUnavailable(node, nowNanos))
                        .collect(Collectors.toSet()),
                list,
                nowNanos - listSinceNanos < settings.graceNanos());
        if (!inputs.equals(decidedOn) && (isComplete || overview.isPresent())) {
            decidedOn = inputs;
            decide(new ClusterView(
                    self,
                    settings,
                    identity(),
                    table,
                    list,
                    new ReportIndex(fresh),
                    inputs.survivors(),
                    inputs.overdue(),
                    inputs.unavailable(),
                    inputs.isInGracePeriod()));
        }
    }

    /** Free space changes all the time, and planning is costly. So only a plan that lacks space is renewed, at intervals. */
    private void expirePlan(long nowNanos) {
        if (nowNanos - plannedAtNanos > settings.graceNanos()
                && overview.filter(Overview::isLimitedBySpace).isPresent()) {
            plan = Optional.empty();
            decidedOn = null;
        }
    }

    private Set<String> overdue(WantedList list, long nowNanos) {
        Set<String> overdue = new TreeSet<>();
        settings.moveFromSilentNodeAfter()
                .ifPresent(limit -> list.members().keySet().stream()
                        .filter(node ->
                                reports.silentNanos(node, nowNanos) > Math.max(limit.toNanos(), settings.freshNanos()))
                        .forEach(overdue::add));
        return overdue;
    }

    private void decide(ClusterView view) {
        SortedMap<String, NodeEntry> nodes = view.nodes();
        List<Row> rows = corrected(view);
        Map<String, String> zones = Plan.eligible(view, nodes.values());
        Optional<String> blocker = blocker(view, nodes, rows).or(() -> new Planner(zones).blocker(settings.copies()));
        Capacities capacities = new Capacities(view, rows);
        plan = plan.filter(known -> blocker.isEmpty() && known.suits(view, zones));
        if (plan.isEmpty() && blocker.isEmpty()) {
            plan = Optional.of(Plan.of(view, zones, rows, capacities));
            plannedAtNanos = host.nanoTime();
        }
        plan = plan.map(known -> view.isFounded() ? known.withLeaders(view, rows) : known);
        publish(new Overview(view, plan, blocker, capacities));
        log(view, nodes, new MoveScheduler(view, plan, nodes, zones.keySet(), capacities).apply(rows));
    }

    private List<Row> corrected(ClusterView view) {
        RowReconciler reconciler = new RowReconciler(view);
        List<Row> rows = new ArrayList<>();
        for (int partition = Names.DIRECTORY; partition < settings.count(); partition++) {
            Row stored = view.table().row(partition);
            Row row = reconciler.apply(stored);
            if (!row.getWantedList().equals(stored.getWantedList())) {
                plan = Optional.empty();
            }
            rows.add(row);
        }
        return rows;
    }

    /** Returns why a plan would rest on too little knowledge. */
    private Optional<String> blocker(ClusterView view, SortedMap<String, NodeEntry> nodes, List<Row> rows) {
        Set<String> unknown = new TreeSet<>();
        nodes.values().stream()
                .filter(node -> node.getWanted() && !node.getJoined())
                .forEach(node -> unknown.add(node.getId()));
        // Rule 6: an old directory may not know a node that holds copies.
        boolean hasUnknownHolder = rows.stream().anyMatch(row -> !Collections.disjoint(row.getWantedList(), unknown));
        if (view.disagreement().isPresent()) {
            return view.disagreement();
        } else if (hasUnknownHolder || (!unknown.isEmpty() && (view.isInGracePeriod() || !view.isFounded()))) {
            return Optional.of("moves nothing until " + unknown
                    + " have reported; start them, or take them from the wanted members");
        } else if (view.isFounded() && view.isInGracePeriod() && !rows.stream().allMatch(view::isConfirmed)) {
            return Optional.of("waits until the partitions have reported their members");
        }
        return Optional.empty();
    }

    private void publish(Overview next) {
        overview = Optional.of(next);
        Map<String, Assignment> now = next.assignments();
        assignments.keySet().retainAll(now.keySet());
        now.forEach((node, assignment) -> assignments.compute(
                node,
                (_, before) -> before != null && before.assignment().equals(assignment)
                        ? before
                        : new Versioned(++lastVersion, assignment)));
    }

    private void log(ClusterView view, SortedMap<String, NodeEntry> nodes, List<Row> rows) {
        Table table = view.table();
        List<Row> changed = rows.stream()
                .filter(row -> !row.equals(table.row(row.getPartition())))
                .limit(CHANGED_ROWS_MAX)
                .toList();
        Set<String> named = new HashSet<>();
        Stream.concat(table.rows().values().stream(), changed.stream()).forEach(row -> named.addAll(Table.named(row)));
        // The flag makes the ids in all rows final, so it waits for their corrections.
        boolean endsFounding = changed.size() < CHANGED_ROWS_MAX && (view.isFounded() || hasAllIdentities(view));
        TableHeader header = table.header().toBuilder()
                .setLayout(settings.layout())
                .setFounded(table.header().getFounded() || endsFounding)
                .clearNodes()
                .addAllNodes(nodes.values().stream()
                        .filter(node -> node.getWanted() || named.contains(node.getId()))
                        .toList())
                .build();
        TableChange.Builder change =
                TableChange.newBuilder().setVersion(table.version()).addAllRows(changed);
        if (!header.equals(table.header())) {
            change.setHeader(header);
        }
        changed.stream()
                .filter(row -> !row.getWantedList().equals(row.getHoldersList()))
                .filter(row -> view.isFounded()
                        && !row.getWantedList()
                                .equals(table.row(row.getPartition()).getWantedList()))
                .forEach(row -> LOG.info(
                        "{}: {} is on {}, and should be on {}",
                        settings.names().set(),
                        Names.describe(row.getPartition()),
                        row.getHoldersList(),
                        row.getWantedList()));
        if (change.hasHeader() || !changed.isEmpty()) {
            propose(change);
        }
    }

    /** Rule 2: the founding ends, and serving begins, when the directory has stored the id of each partition. */
    private boolean hasAllIdentities(ClusterView view) {
        return view.hasHeardAll()
                && IntStream.range(0, settings.count())
                        .mapToObj(view.table()::row)
                        .allMatch(row -> row.getIdentity().getGroupId() != 0
                                && view.reportIndex().leader(row).isPresent());
    }

    private void propose(TableChange.Builder change) {
        CompletableFuture<Bytes> reply = replica.propose(machine.admit(change.build()));
        isProposing = true;
        var _ = reply.whenComplete((applied, _) -> lane.defer(() -> {
            isProposing = false;
            decidedOn = null;
            isCurrent = DirectoryMachine.APPLIED.equals(applied);
            if (isCurrent) {
                Lanes.runLogged(this::tick);
            }
        }));
    }

    public void close() {
        isClosed = true;
    }
}
