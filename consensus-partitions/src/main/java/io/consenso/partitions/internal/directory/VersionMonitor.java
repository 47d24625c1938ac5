// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.Version;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.Versions;
import io.consenso.partitions.internal.base.WantedList;
import io.consenso.partitions.internal.directory.Reports.NodeReport;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.NodeState;
import io.consenso.partitions.proto.NodeVersion;
import io.consenso.partitions.proto.Picture;
import io.consenso.partitions.proto.SetVersion;
import io.consenso.partitions.proto.VersionPair;
import io.consenso.runtime.internal.wire.Format;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rule 9: derives from the reports the version to which the partitions and the directory may rise. It counts the nodes
 * that are wanted or still hold a copy.
 *
 * <p>It stores nothing. The first group that logs a version ends the way back, and the others follow that group. So a new
 * leader or a restored directory continues a rise, and cannot remember one that the data does not have.
 */
final class VersionMonitor {
    /** The first report after a change may have been sent before it. The second needs the ticket in the reply. */
    private static final int ROUNDS = 2;

    private static final int NAMED_MAX = 3;

    private final Settings settings;
    private final String self;
    private final Reports reports;
    private SortedMap<String, NodeReport> nodes = new TreeMap<>();
    private Map<String, Long> runs = Map.of();
    private int rounds;
    private long roundBeganNanos;
    private SetVersion version = SetVersion.getDefaultInstance();
    private Optional<String> advice = Optional.empty();

    VersionMonitor(Settings settings, String self, Reports reports) {
        this.settings = settings;
        this.self = self;
        this.reports = reports;
    }

    SetVersion version() {
        return version;
    }

    /** Returns these lines, and one about the nodes that are too old for the version in use. */
    List<String> withAdvice(List<String> others) {
        return Stream.concat(advice.stream(), others.stream()).toList();
    }

    Picture addTo(Picture picture) {
        return picture.toBuilder()
                .setVersion(version)
                .addAllAdvice(advice.stream().toList())
                .build();
    }

    void update(WantedList list, Table table, long nowNanos) {
        nodes = reports.fresh(nowNanos);
        nodes.entrySet()
                .removeIf(node -> !list.members().containsKey(node.getKey())
                        && node.getValue().holdings().getPartitionsCount() == 0);
        countRounds(nowNanos);
        Version logged = all(NodeVersion::getLogged).reduce(Format.FLOOR, Version::union);
        Version newest = all(NodeVersion::getBuild).reduce(logged, Version::union);
        Version common = all(NodeVersion::getBuild).reduce(newest, Version::common);
        Optional<String> unknown = unknownBuilds(list);
        boolean isManual = nodes.values().stream()
                .anyMatch(node -> node.state().getVersion().getManual());
        boolean risksNothing = logged.includes(common) || isFounding(table, isManual);
        Optional<String> unproven = risksNothing ? Optional.empty() : unprovenBuilds();

        SetVersion.Builder next = SetVersion.newBuilder()
                .setLogged(Versions.encode(logged))
                .setNewestBuild(Versions.encode(newest))
                .setObstacle(unknown.or(() -> olderThan(newest, _ -> true))
                        .or(() -> unproven)
                        .orElse(""));
        if (unknown.isEmpty()) {
            boolean rises = risksNothing || (unproven.isEmpty() && !isManual);
            next.setCeiling(Versions.encode(rises ? common : common.common(logged)));
        }
        version = next.build();
        advice = tooOldFor(logged)
                .map(old -> "the partitions use " + Versions.describe(logged) + ", but " + old
                        + ". Such a node cannot hold their copies, and may misread replies; start it with the newer"
                        + " build and no lower libraryVersion");
    }

    private Stream<Version> all(Function<NodeVersion, VersionPair> field) {
        return nodes.values().stream()
                .map(node -> Versions.decode(field.apply(node.state().getVersion())));
    }

    /** Counts how often all nodes have reported since one has started. Another may have stopped just before, to go back. */
    private void countRounds(long nowNanos) {
        Map<String, Long> now = new TreeMap<>();
        nodes.forEach((id, node) -> now.put(id, node.holdings().getRun()));
        if (!now.equals(runs)) {
            runs = now;
            rounds = 0;
            roundBeganNanos = nowNanos;
        } else if (rounds < ROUNDS
                && now.keySet().stream()
                        .allMatch(id -> reports.silentNanos(id, nowNanos) < nowNanos - roundBeganNanos)) {
            rounds++;
            roundBeganNanos = nowNanos;
        }
    }

    /** Partitions that have not served get their version at once. Backups still wait for a manual raise. */
    private boolean isFounding(Table table, boolean isManual) {
        return !table.header().getFounded()
                && nodes.values().stream().noneMatch(node -> node.state().getFounded())
                && nodes.values().stream()
                        .flatMap(node -> node.holdings().getPartitionsList().stream())
                        .filter(copy -> copy.getPartition() != Names.DIRECTORY)
                        .map(Holding::getStage)
                        .noneMatch(stage ->
                                stage == Holding.Stage.NOT_STARTED || (isManual && stage == Holding.Stage.RESTORED));
    }

    private Optional<String> unknownBuilds(WantedList list) {
        Map<String, NodeState> states = new TreeMap<>();
        nodes.forEach((id, node) -> states.put(id, node.state()));
        states.keySet().retainAll(list.members().keySet());
        return listed(Table.without(list.members().keySet(), nodes.keySet()).stream()
                        .map(id -> id + " does not answer"))
                .or(() -> list.disagreement(self, settings, states));
    }

    /** A build that cannot load or replay one of its copies must be able to go back with all of them. */
    private Optional<String> unprovenBuilds() {
        return listed(nodes.entrySet().stream()
                        .flatMap(node -> node.getValue().holdings().getPartitionsList().stream()
                                .filter(VersionMonitor::isUnready)
                                .limit(1)
                                .map(copy ->
                                        settings.group(copy.getPartition()) + " is not ready on " + node.getKey())))
                .or(() -> rounds < ROUNDS ? Optional.of("the nodes are confirming their builds") : Optional.empty());
    }

    private static boolean isUnready(Holding copy) {
        return copy.getHalted()
                || copy.getStage() == Holding.Stage.NOT_STARTED
                || (copy.getStage() == Holding.Stage.MEMBER && !copy.getReady());
    }

    /** Names the nodes whose build is too old. A node that still waits for a copy is left out, because the advice on that move names it. */
    private Optional<String> tooOldFor(Version logged) {
        return olderThan(logged, NodeState::getHasAllCopies);
    }

    private Optional<String> olderThan(Version needed, Predicate<NodeState> counts) {
        Stream.Builder<String> old = Stream.builder();
        nodes.forEach((id, node) -> {
            NodeState state = node.state();
            Version build = Versions.decode(state.getVersion().getBuild());
            if (!build.includes(needed) && counts.test(state)) {
                old.add(id + " only supports " + Versions.describe(build));
            }
        });
        return listed(old.build());
    }

    private static Optional<String> listed(Stream<String> sentences) {
        List<String> all = sentences.toList();
        return all.stream()
                .limit(NAMED_MAX)
                .reduce((left, right) -> left + "; " + right)
                .map(text -> all.size() > NAMED_MAX ? text + "; likewise " + (all.size() - NAMED_MAX) + " more" : text);
    }
}
