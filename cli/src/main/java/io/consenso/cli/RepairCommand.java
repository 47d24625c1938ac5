// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.runtime.StoredMembers;
import io.consenso.storage.rocksdb.GroupRemoval;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.storage.rocksdb.Remains;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Moves damaged groups aside, or the whole directory if a part that all groups share is damaged. Never removes single
 * records: the replica would forget what it has confirmed, and would still vote.
 */
@NullUnmarked // picocli fills the fields
@Command(
        name = "repair",
        description = "Offline: moves damaged data aside, so that the node can get it again from its groups.")
final class RepairCommand extends DirectoryCommand {
    @Option(names = "--yes", description = "Moves the data. Without it, nothing changes.")
    private boolean yes;

    @Option(
            names = "--has-peers",
            description = "Confirms that other nodes have the groups whose members cannot be read any more.")
    private boolean hasPeers;

    /**
     * @param damage null if there is none
     * @param movedTo null if nothing was moved
     * @param refusal why the directory is not moved as a whole, or null
     */
    record Result(String damage, String movedTo, List<Row> groups, String refusal) {}

    /**
     * @param damage null if only the shared part is known to be damaged
     * @param copies the other members that have the data; null if they are unknown
     * @param refusal why the group must not be moved, or null
     * @param mustJoin whether the replica would form another group if it started with no data
     */
    record Row(String group, String damage, List<String> copies, String refusal, boolean mustJoin) {
        @Override
        public String toString() {
            String others = copies == null ? "its members cannot be read" : "copies on " + copies;
            return group + ": " + (damage == null ? "" : damage + "; ")
                    + (refusal == null ? others : "refused: " + refusal)
                    + (refusal == null && mustJoin ? "; after a move, start it with join()" : "");
        }
    }

    /**
     * @param shared the damage that prevents opening the directory, or null
     * @param refusal why nothing may be moved, or null
     */
    private record Plan(String shared, List<Row> rows, String refusal) {
        List<String> movable() {
            return rows.stream()
                    .filter(row -> row.refusal() == null)
                    .map(Row::group)
                    .toList();
        }

        boolean moves() {
            return shared != null ? refusal == null : !movable().isEmpty();
        }

        String damage() {
            return shared != null
                    ? shared
                    : rows.stream()
                            .map(row -> row.group() + ": " + row.damage())
                            .collect(Collectors.joining("; "));
        }
    }

    @Override
    public Integer call() throws IOException {
        Plan plan;
        Path aside = null;
        try (Progress progress = new Progress("reading " + data)) {
            plan = plan(progress);
            if (yes && plan.moves()) {
                aside = move(plan, progress);
            }
        }
        if (plan.shared() == null && plan.rows().isEmpty()) {
            return print("no damage", new Result(null, null, List.of(), null));
        }
        List<String> lines = new ArrayList<>();
        if (plan.shared() != null) {
            lines.add("A part that all groups share is damaged: " + plan.shared());
        }
        plan.rows().forEach(row -> lines.add(row.toString()));
        lines.add(aside == null ? advice(plan) : done(plan, aside));
        print(lines, new Result(plan.damage(), aside == null ? null : aside.toString(), plan.rows(), plan.refusal()));
        return aside != null && plan.movable().size() == plan.rows().size() ? 0 : Consenso.FAILED;
    }

    private Plan plan(Progress progress) throws IOException {
        Map<String, String> damaged = new TreeMap<>();
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            for (String group : storage.groups()) {
                progress.step("checking group " + group);
                storage.verify(group).ifPresent(damage -> damaged.put(group, damage.cause()));
            }
        } catch (UnusableStorageException e) {
            if (e.kind() != UnusableStorageException.Kind.DAMAGED) {
                throw e;
            }
            return planForAll(e.problem(), remains(progress));
        }
        if (damaged.isEmpty()) {
            return new Plan(null, List.of(), null);
        }
        Remains remains = remains(progress);
        Map<String, Remains.Group> found =
                remains.groups().stream().collect(Collectors.toMap(Remains.Group::name, group -> group, (_, b) -> b));
        List<Row> rows = new ArrayList<>();
        damaged.forEach((name, damage) -> {
            Remains.Group nothing = new Remains.Group(name, Optional.empty(), true, Optional.empty(), List.of());
            rows.add(row(remains.self(), found.getOrDefault(name, nothing), damage));
        });
        return new Plan(null, rows, null);
    }

    private Remains remains(Progress progress) throws IOException {
        progress.step("looking for the members of the groups");
        return Remains.read(data);
    }

    private Plan planForAll(String damage, Remains remains) {
        // A node gets its record again from the directory of the partitions.
        Set<String> records = remains.groups().stream()
                .flatMap(group -> PartitionName.setOf(group.name()).stream())
                .map(StoredPartitions::recordOf)
                .collect(Collectors.toSet());
        List<Row> rows = remains.groups().stream()
                .filter(group -> !StoredPartitions.isRecord(group.name(), group.hardState())
                        && !(group.hardState().isEmpty() && records.contains(group.name())))
                .map(group -> row(remains.self(), group, null))
                .toList();
        String refusal = null;
        if (rows.stream().anyMatch(row -> row.refusal() != null)) {
            refusal = "The groups can only be moved together.";
        } else if (!remains.isComplete() && !hasPeers) {
            refusal = "Some groups may be missing from this list. If other nodes have all groups, add --has-peers.";
        }
        return new Plan(damage, rows, refusal);
    }

    private Row row(Optional<PeerId> self, Remains.Group group, String damage) {
        Optional<Membership> founders = group.hardState().flatMap(StoredMembers::founders);
        boolean mustJoin = PartitionName.parse(group.name()).isEmpty()
                && founders.filter(members -> members.voters().size() == 1
                                && self.map(members::isVoter).orElse(true))
                        .isPresent();
        List<String> copies = StoredMembers.holders(
                        founders.filter(_ -> !group.isCompacted()), group.snapshot(), group.membershipEntries())
                .map(holders -> holders.stream()
                        .filter(peer -> !self.equals(Optional.of(peer)))
                        .map(PeerId::value)
                        .toList())
                .orElse(null);
        String refusal = null;
        if (copies == null && !hasPeers) {
            refusal = "its members cannot be read. If other nodes have this group, add --has-peers";
        } else if (copies != null && copies.size() < (self.isPresent() ? 1 : 2)) {
            refusal = "this is the only copy. Keep it, and restore a backup of the group";
        }
        return new Row(group.name(), damage, copies, refusal, mustJoin);
    }

    @SuppressWarnings("try") // the ownership is only closed
    private Path move(Plan plan, Progress progress) throws IOException {
        progress.step("moving the data");
        try (Closeable _ = FileOwnership.keep(data)) {
            return plan.shared() != null
                    ? RocksStorage.moveAside(data)
                    : GroupRemoval.moveAside(data, plan.movable(), progress::step);
        }
    }

    private static String advice(Plan plan) {
        if (!plan.moves()) {
            return "Nothing has changed." + (plan.refusal() == null ? "" : " " + plan.refusal());
        }
        return plan.shared() != null
                ? "Nothing has changed. If the other members work, repeat the command with --yes to move all groups aside."
                : "Nothing has changed. Start the node: it fetches the damaged data from the other members. If a replica"
                        + " halts instead, repeat the command with --yes to move " + plan.movable() + " aside.";
    }

    private static String done(Plan plan, Path aside) {
        List<String> byHand = plan.movable().stream()
                .filter(group -> PartitionName.parse(group).isEmpty())
                .toList();
        String moved = "Moved the data to " + aside + ". Start the node";
        if (byHand.isEmpty() && !plan.movable().isEmpty()) {
            return moved + "; the partitions fill it again.";
        }
        return moved + ", then run replace-disk for "
                + (plan.shared() != null && byHand.equals(plan.movable()) ? "each of its groups" : byHand) + ".";
    }
}
