// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Bytes;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.cli.internal.Target;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.proto.Picture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What all partitions of a name and their directory have reported. Copies, leaders and health come from the replicas. Zones,
 * sizes, moves and advice come from the directory, and are missing without it.
 *
 * @param members the nodes
 * @param copies null if the directory does not answer
 * @param version null if the directory does not report it
 * @param partitions by number; empty until they are founded
 * @param movesPaused null if the directory does not answer
 * @param key null unless the operator has asked for one
 */
record PartitionsStatus(
        String group,
        List<NodeRow> members,
        @Nullable Integer copies,
        List<Move> moves,
        List<String> advice,
        VersionText.@Nullable OfPartitions version,
        GroupStatus directory,
        List<GroupStatus> partitions,
        @Nullable Boolean movesPaused,
        List<PlacementRow> placement,
        @Nullable KeyRow key)
        implements StatusReport {
    /** A silent member delays its partition by two seconds, so this many are asked at a time. */
    private static final int THREADS = 256;
    /** How long to wait for the directory after the partitions have answered. */
    private static final Duration DIRECTORY_TIMEOUT = Duration.ofSeconds(3);

    record NodeRow(
            String id,
            @Nullable String zone,
            String address,
            boolean wanted,
            int copies,
            int leaders,
            String health,
            long sizeBytes,
            @Nullable Long freeBytes) {
        /** Scripts read the table by its columns, so the disk has a line of its own. */
        Optional<String> diskLine() {
            String free = freeBytes == null ? "" : ", " + PlacementRow.size(freeBytes) + " free";
            return sizeBytes == 0 && free.isEmpty()
                    ? Optional.empty()
                    : Optional.of("Disk of " + id + ": " + PlacementRow.size(sizeBytes) + " in copies" + free);
        }

        List<String> cells() {
            return List.of(
                    id,
                    Objects.toString(zone, "-"),
                    address,
                    String.valueOf(copies),
                    String.valueOf(leaders),
                    health + (wanted ? "" : "; not wanted"));
        }
    }

    /** A partition that is not where the plan wants it. It adds and removes nothing while it waits for its turn. */
    record Move(int partition, List<String> adds, List<String> removes, List<String> target) {
        boolean isRunning() {
            return !adds.isEmpty() || !removes.isEmpty();
        }

        String sentence() {
            return adds.isEmpty() ? "removing " + String.join(", ", removes) : "adding " + String.join(", ", adds);
        }
    }

    record KeyRow(String key, int partition, String group, String hash) {}

    /** Returns this status with the partition of a key. That needs no directory. */
    PartitionsStatus withKey(String text) {
        if (partitions.isEmpty()) {
            return this;
        }
        int number = PartitionCalls.partitionOf(Bytes.ofUtf8(text), partitions.size());
        KeyRow row = new KeyRow(text, number, partitions.get(number).group(), Layouts.HASH);
        return new PartitionsStatus(
                group, members, copies, moves, advice, version, directory, partitions, movesPaused, placement, row);
    }

    static PartitionsStatus ask(RemotePartitions remote) {
        boolean isFounded = remote.areFounded(Target.ANSWER_DELAY_MAX);
        String name = remote.group(PartitionName.DIRECTORY);
        CompletableFuture<GroupStatus> members = GroupStatus.ask(name, remote.admin(PartitionName.DIRECTORY));
        List<GroupStatus> partitions = isFounded ? askPartitions(remote) : List.of();
        CompletableFuture<Picture> placement = remote.placement();
        RemotePartitions.await(CompletableFuture.allOf(placement, members), DIRECTORY_TIMEOUT);
        return of(
                remote.name(),
                remote.wanted(),
                remote::hasAnswered,
                RemotePartitions.await(placement, Duration.ZERO),
                RemotePartitions.await(members, Duration.ZERO).orElse(new GroupStatus(name, List.of())),
                partitions);
    }

    private static List<GroupStatus> askPartitions(RemotePartitions remote) {
        return remote.onEach(THREADS, admin -> GroupStatus.ask("", admin).join().members()).stream()
                .map(outcome -> new GroupStatus(outcome.group(), outcome.value().orElse(List.of())))
                .toList();
    }

    static PartitionsStatus of(
            String name,
            Map<String, String> wanted,
            Predicate<String> answers,
            Optional<Picture> picture,
            GroupStatus directory,
            List<GroupStatus> partitions) {
        Map<String, List<GroupStatus.Row>> replicas = partitions.stream()
                .flatMap(partition -> partition.members().stream())
                .collect(Collectors.groupingBy(GroupStatus.Row::id));
        SortedMap<String, Picture.PlacedNode> nodes = new TreeMap<>();
        Stream.concat(wanted.keySet().stream(), replicas.keySet().stream())
                .distinct()
                .forEach(id -> {
                    Picture.PlacedNode.Builder node =
                            Picture.PlacedNode.newBuilder().setSilent(!answers.test(id));
                    node.getEntryBuilder()
                            .setId(id)
                            .setAddress(wanted.getOrDefault(id, ""))
                            .setWanted(wanted.isEmpty() || wanted.containsKey(id));
                    nodes.put(id, node.build());
                });
        picture.ifPresent(known ->
                known.getNodesList().forEach(node -> nodes.put(node.getEntry().getId(), node)));
        return new PartitionsStatus(
                name,
                nodes.values().stream()
                        .map(node -> row(
                                node, replicas.getOrDefault(node.getEntry().getId(), List.of()), picture.isPresent()))
                        .toList(),
                picture.map(Picture::getCopies).orElse(null),
                picture.map(PartitionsStatus::movesIn).orElse(List.of()),
                picture.map(known -> List.copyOf(known.getAdviceList())).orElse(List.of()),
                picture.flatMap(VersionText.OfPartitions::in).orElse(null),
                directory,
                partitions,
                picture.map(known -> known.getPause().getPaused()).orElse(null),
                picture.filter(_ -> !partitions.isEmpty())
                        .map(PlacementRow::allIn)
                        .orElse(List.of()),
                null);
    }

    private static NodeRow row(Picture.PlacedNode node, List<GroupStatus.Row> replicas, boolean hasDirectory) {
        long unready = replicas.stream().filter(row -> !row.isReady()).count();
        String health = unready == 0 ? GroupStatus.READY : unready + " not ready";
        if (replicas.isEmpty() ? node.getSilent() : replicas.stream().allMatch(GroupStatus.Row::isSilent)) {
            health = GroupStatus.SILENT;
        } else if (node.getSilent() && hasDirectory) {
            health = "does not report to the directory";
        }
        String zone = node.getEntry().getZone();
        return new NodeRow(
                node.getEntry().getId(),
                zone.isEmpty() ? null : zone,
                node.getEntry().getAddress(),
                node.getEntry().getWanted(),
                replicas.size(),
                (int) replicas.stream().filter(GroupStatus.Row::leads).count(),
                health,
                node.getSizeBytes(),
                node.hasFreeBytes() ? node.getFreeBytes() : null);
    }

    private static List<Move> movesIn(Picture picture) {
        List<Move> moves = new ArrayList<>();
        for (int number = 0; number < picture.getPartitionsCount(); number++) {
            Picture.PlacedPartition placed = picture.getPartitions(number);
            Move move = new Move(
                    number,
                    ids(picture, placed.getWantedList(), placed.getHoldersList()),
                    ids(picture, placed.getHoldersList(), placed.getWantedList()),
                    ids(picture, placed.getTargetList(), List.of()));
            if (move.isRunning() || !placed.getTargetList().equals(placed.getHoldersList())) {
                moves.add(move);
            }
        }
        return moves;
    }

    private static List<String> ids(Picture picture, List<Integer> positions, List<Integer> except) {
        return positions.stream()
                .filter(position -> !except.contains(position))
                .map(position -> picture.getNodes(position).getEntry().getId())
                .toList();
    }

    @Override
    public String title() {
        return "Partitions " + group;
    }

    /** The partitions serve without the directory, so its loss only degrades them. */
    @Override
    public int exitCode() {
        if (partitions.isEmpty() || !partitions.stream().allMatch(GroupStatus::hasLeader)) {
            return Consenso.FAILED;
        }
        return copies != null
                        && directory.exitCode() == 0
                        && placement.stream().allMatch(row -> row.missingCopies() == 0)
                        && partitions.stream().allMatch(partition -> partition.exitCode() == 0)
                        && members.stream().allMatch(node -> node.health().equals(GroupStatus.READY))
                ? 0
                : Consenso.DEGRADED;
    }

    @Override
    public List<String> lines() {
        List<String> head = List.of("ID", "ZONE", "ADDRESS", "COPIES", "LEADERS", "HEALTH");
        List<String> lines = new ArrayList<>(PrintingCommand.table(
                Stream.concat(Stream.of(head), members.stream().map(NodeRow::cells))
                        .toList()));
        lines.add(summary());
        lines.add(directoryLine());
        Optional.ofNullable(version).flatMap(VersionText.OfPartitions::line).ifPresent(lines::add);
        lines.addAll(VersionText.lines(partitions.stream()
                .flatMap(partition -> partition.members().stream())
                .toList()));
        List<MemberAdvice> ofEach = partitions.stream()
                .map(partition -> MemberAdvice.of(partition.members()))
                .toList();
        MemberAdvice merged = MemberAdvice.merge(ofEach);
        Stream.of(directory.differences(), problems(directory), directoryAdvice(merged))
                .flatMap(List::stream)
                .forEach(sentence -> lines.add("Directory: " + sentence));
        lines.addAll(found(
                partitions,
                partition -> partition.hasLeader()
                        ? List.of()
                        : List.of(partition.members().isEmpty() ? GroupStatus.NO_ANSWER : "no leader")));
        lines.addAll(found(partitions, GroupStatus::differences));
        lines.addAll(found(partitions, PartitionsStatus::problems));
        members.forEach(node -> node.diskLine().ifPresent(lines::add));
        lines.addAll(PlacementRow.lines(placement));
        lines.addAll(moveLines());
        // Migrations that run must not displace one that has stopped.
        lines.addAll(migrationLines(true));
        lines.addAll(migrationLines(false));
        lines.addAll(consumerLines());
        if (partitions.stream().allMatch(GroupStatus::hasLeader)) {
            partitions.stream()
                    .flatMap(partition -> partition.toleratedFailures().stream())
                    .min(Integer::compare)
                    .ifPresent(count -> lines.add("Further failures that every partition tolerates: " + count));
        }
        // Partitions on different nodes share a line if their advice is the same.
        lines.addAll(found(ofEach, own -> merged.lines(own::contains)));
        advice.forEach(text -> lines.add("Advice of the directory: " + text));
        if (key != null) {
            String holders = holders(partitions.get(key.partition()));
            lines.add("The key '" + key.key() + "' belongs to " + key.group()
                    + (holders.isEmpty() ? "" : ", on " + holders) + ", if the application calls of(key).");
            lines.add("This does not hold if it maps keys by itself, as the key-value example does with Redis slots.");
        }
        return lines;
    }

    /** Explains why members of the directory are not ready, unless the partitions give the same advice. */
    private List<String> directoryAdvice(MemberAdvice shown) {
        return problems(directory).isEmpty()
                ? List.of()
                : MemberAdvice.of(directory.members()).lines(text -> !shown.contains(text));
    }

    private String summary() {
        if (partitions.isEmpty()) {
            return "The partitions are not founded yet; see the health or the log of the nodes.";
        }
        return partitions.stream().filter(GroupStatus::hasLeader).count() + " of " + partitions.size()
                + " partitions have a leader" + (copies == null ? "." : "; wanted copies: " + copies + ".");
    }

    private static String holders(GroupStatus status) {
        return status.members().stream()
                .map(row -> row.id() + (row.leads() ? " (leader)" : row.isSilent() ? " (no answer)" : ""))
                .collect(Collectors.joining(", "));
    }

    private String directoryLine() {
        String holders = holders(directory);
        if (copies != null || directory.hasLeader()) {
            return "The directory is on " + (holders.isEmpty() ? "nodes that this command cannot reach" : holders)
                    + (copies != null ? "." : ", but has not told the zones and moves yet.");
        }
        return "The directory has no leader, so nothing moves" + (holders.isEmpty() ? "" : "; it is on " + holders)
                + (partitions.isEmpty()
                        ? "."
                        : ". Start its nodes. If they are lost, restore " + directory.group() + ".");
    }

    /** The table shows the nodes that do not answer. */
    private static List<String> problems(GroupStatus status) {
        return status.members().stream()
                .filter(row -> !row.isReady() && !row.isSilent())
                .map(row -> row.id() + " is not ready: " + row.problem())
                .toList();
    }

    private static <T> List<String> found(List<T> partitions, Function<T, List<String>> sentences) {
        Findings findings = new Findings();
        for (int number = 0; number < partitions.size(); number++) {
            for (String sentence : sentences.apply(partitions.get(number))) {
                findings.add(number, sentence);
            }
        }
        return findings.lines();
    }

    private List<String> migrationLines(boolean isStopped) {
        return found(
                partitions,
                partition -> partition.migrationReporter().stream()
                        .filter(row -> row.migrationStopped() == isStopped)
                        .map(GroupStatus.Row::migrationLine)
                        .toList());
    }

    private List<String> moveLines() {
        Findings running = new Findings();
        moves.stream().filter(Move::isRunning).forEach(move -> running.add(move.partition(), move.sentence()));
        List<String> lines = new ArrayList<>(running.lines());
        if (!moves.isEmpty()) {
            long count = moves.stream().filter(Move::isRunning).count();
            lines.add(0, "Moves: " + count + " running, " + (moves.size() - count) + " waiting");
        }
        return lines;
    }

    private List<String> consumerLines() {
        SortedMap<String, Long> lags = new TreeMap<>();
        partitions.forEach(
                partition -> partition.consumers().forEach(each -> lags.merge(each.name(), each.lag(), Math::max)));
        return lags.entrySet().stream()
                .map(each -> "Consumer " + each.getKey() + ": largest lag " + each.getValue())
                .toList();
    }
}
