// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.cli.internal.ArchiveDownload;
import io.consenso.cli.internal.ArchiveRestore;
import io.consenso.cli.internal.ArchiveSelection;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.cli.internal.Ranges;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.history.restore.RestoreTarget;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Restores a backup or an archive. A damaged file is refused before the directory is touched. So is a backup of another group than the
 * environment names, because that variable is set for other commands.
 */
@NullUnmarked // picocli fills the fields
@Command(
        name = "restore",
        description = "Offline: restores a backup or an archive as the first member of a new history.")
final class RestoreCommand extends DirectoryCommand {
    /** What {@link Backup#groupOf} reads at most. */
    private static final int BEGINNING_BYTES = 128 << 10;

    private static final String START = "Start all wanted nodes as always.";

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The backup, or the location of an archive. The directory of partitions needs none.")
    private String location;

    @Option(
            names = "--until",
            paramLabel = "MOMENT",
            description = "Archive: the time or index to restore; the latest by default.")
    private String until;

    @Option(
            names = "--history",
            paramLabel = "ID",
            description = "Archive: the history; by default, that of the moment.")
    private String history;

    @Option(
            names = "--from",
            paramLabel = "NAME",
            description = "Archive: the group or partitions to read; by default, --group.")
    private String from;

    @Option(names = "--id", required = true, paramLabel = "ID", description = "The name of the first member.")
    private PeerId id;

    @Option(
            names = "--cluster",
            defaultValue = "default",
            paramLabel = "NAME",
            description = "The cluster in the options of the node; 'default' unless set.")
    private String cluster;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description =
                    "The name that the group or the partitions get; by default, that in the backup. Or one partition in it.")
    private String group;

    @Option(
            names = "--only",
            paramLabel = "NUMBERS",
            description = "The partitions for this node, such as 0-21,40; all by default.")
    private String only;

    @Option(
            names = "--take-over",
            description = "Ends the former history: its members stop for good when they learn of it. Never for a test.")
    private boolean takesOver;

    @Option(
            names = "--archive",
            paramLabel = "LOCATION",
            description = "With --take-over and a backup file: also ends the later histories in this archive.")
    private String archiveLocation;

    /** The histories in the archive, by group. The running one may be a later one than the restored one. */
    private final Map<String, GroupIdentity[]> archived = new HashMap<>();

    @Spec
    private CommandSpec command;

    /** The partitions that were restored now, and those that an earlier run has restored from the same backup. */
    record PartitionsResult(String name, int count, List<Integer> restored, List<Integer> kept) {}

    private record Selection(String set, BitSet numbers) {}

    private interface Step<T> {
        T run(Storage storage) throws IOException;
    }

    @Override
    public Integer call() throws IOException {
        if (takesOver && location == null) {
            throw new IllegalArgumentException("--take-over needs a backup or an archive");
        } else if (!takesOver && command.commandLine().getParseResult().hasMatchedOption("--archive")) {
            throw new IllegalArgumentException("--archive needs --take-over; to restore an archive, pass it as FILE");
        } else if (takesOver && archiveLocation != null) {
            try (ArchiveStore store = ArchiveStore.open(archiveLocation)) {
                readHistories(new Archive(store));
            }
        }
        if (location != null && Archive.isArchive(location)) {
            return restoreArchive();
        } else if (until != null || history != null || from != null) {
            throw new IllegalArgumentException("--until, --history and --from need an archive"
                    + (location == null ? "" : ", which " + location + " is not"));
        } else if (location == null) {
            return restoreEmptyDirectory();
        }
        Path file = Arguments.path(location);
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is neither a backup nor an archive");
        }
        BackupFile source = new BackupFile(file);
        // A pipe can be read only once. It is checked while it is restored.
        if (Files.isRegularFile(file) || !Files.exists(file)) {
            source.verify(all -> select(all).numbers());
        }
        return source.read("restoring", in -> {
            Optional<PartitionsBackup> all = PartitionsBackup.tryRead(in);
            return all.isPresent() ? restorePartitions(all.get(), in) : restoreGroup(in);
        });
    }

    private int restoreArchive() throws IOException {
        Moment moment = until == null ? Moment.LATEST : Moment.parse(until);
        Clock elsewhere = Clock.fixed(Instant.EPOCH, ZoneOffset.MAX);
        if (only != null && until != null && !moment.equals(Moment.parse(until, elsewhere))) {
            throw new IllegalArgumentException(
                    "with --only, the time must mean the same on all nodes; use --until " + moment);
        }
        List<String> lines = new ArrayList<>();
        List<ArchiveRestore.Row> rows;
        Optional<String> warning;
        try (Progress progress = new Progress("reading the archive");
                ArchiveStore store = ArchiveStore.open(location);
                ArchiveDownload download = new ArchiveDownload(store)) {
            Consumer<String> steps = progress.stepsWith(download::status);
            Archive archive = new Archive(download);
            ArchiveSelection all = ArchiveSelection.of(archive.groups(), from, group, isGroupExplicit());
            ArchiveSelection selected = only == null ? all : all.only(only);
            ArchiveRestore restore = new ArchiveRestore(archive, selected, Optional.ofNullable(history), moment);
            requireSameName(selected.source(), selected.target());
            if (takesOver) {
                readHistories(archive);
            }
            rows = inStorage(storage -> {
                List<ArchiveRestore.Row> written = restore.writeTo(storage, id, steps);
                for (ArchiveRestore.Row row : written) {
                    declare(storage, row.group());
                }
                return written;
            });
            warning = restore.warning();
            lines.addAll(restore.report());
            lines.add(
                    selected.count() == 0
                            ? startAlone() + " With the autopilot, just start all nodes."
                            : startAfter(selected.others()));
        }
        warning.ifPresent(text -> command.commandLine().getErr().println("consenso: warning: " + text));
        return print(lines, rows);
    }

    private void readHistories(Archive archive) throws IOException {
        for (String name : archive.groups()) {
            archived.put(
                    name,
                    archive.histories(name).stream()
                            .map(ArchivedHistory::identity)
                            .toArray(GroupIdentity[]::new));
        }
    }

    /** A repeated restore keeps the data of the first run, but not its choice of {@code --take-over}. */
    private void declare(Storage storage, String name) throws IOException {
        if (takesOver) {
            Backup.declareTakeOver(storage, name, archived.getOrDefault(name, new GroupIdentity[0]));
        } else {
            new RestoreTarget(storage, name, id).withdrawTakeOver();
        }
    }

    /** Members learn of a take-over only under the name of their group. */
    private void requireSameName(String former, String name) {
        if (takesOver && !former.equals(name)) {
            throw new IllegalArgumentException(
                    "--take-over needs the former name '" + former + "', not '" + name + "'");
        }
    }

    private String startAlone() {
        return "Start " + id + " as the only voter, then add the others.";
    }

    private static String startAfter(BitSet others) {
        return others.isEmpty()
                ? START
                : "If " + Ranges.format(others) + " are lost, too, restore each on one node. " + START;
    }

    private boolean isGroupExplicit() {
        return command.commandLine().getParseResult().hasMatchedOption("--group");
    }

    /** An empty directory is as good as any backup of it, because it learns the present from the nodes. */
    private int restoreEmptyDirectory() throws IOException {
        PartitionName name = Optional.ofNullable(group)
                .filter(_ -> isGroupExplicit() && only == null)
                .flatMap(PartitionName::parse)
                .filter(PartitionName::isDirectory)
                .orElseThrow(() -> new IllegalArgumentException("Missing required parameter: 'FILE'"));
        Map<String, String> result = inStorage(storage -> {
            new StoredPartitions(storage).prepare(name);
            Backup.importState(InputStream.nullInputStream(), storage, group, id);
            return Map.of("restored", group);
        });
        return print("Restored an empty " + group + ", which learns the rest from the nodes. " + START, result);
    }

    private Selection select(PartitionsBackup backup) {
        String name = Objects.requireNonNullElse(group, backup.name());
        if (!name.equals(backup.name()) && !isGroupExplicit()) {
            throw new IllegalArgumentException("the backup is of the partitions '" + backup.name() + "', not '" + name
                    + "' as in CONSENSO_GROUP; give the name with --group");
        } else if (PartitionName.isNameOfSet(name)) {
            return new Selection(name, only == null ? Ranges.all(backup.count()) : Ranges.parse(only, backup.count()));
        }
        PartitionName one = PartitionName.parse(name)
                .filter(part -> part.count() == backup.count() && only == null)
                .orElseThrow(() ->
                        new IllegalArgumentException("--group must name partitions, or without --only one such as "
                                + new PartitionName(backup.name(), 0, backup.count()).group()
                                + ". To restore their directory, leave out the file"));
        BitSet numbers = new BitSet();
        numbers.set(one.number());
        return new Selection(one.set(), numbers);
    }

    private int restorePartitions(PartitionsBackup backup, InputStream in) throws IOException {
        Selection selected = select(backup);
        requireSameName(backup.name(), selected.set());
        StoredPartitions.Restored done = inStorage(storage -> {
            var restored = new StoredPartitions(storage).restore(backup, in, selected.numbers(), selected.set(), id);
            for (int number : selected.numbers().stream().toArray()) {
                declare(storage, new PartitionName(selected.set(), number, backup.count()).group());
            }
            return restored;
        });
        BitSet others = Ranges.all(backup.count());
        others.andNot(selected.numbers());
        return print(
                "Restored the partitions " + Ranges.format(selected.numbers()) + " of " + selected.set()
                        + (done.kept().isEmpty() ? "" : "; an earlier run had restored " + Ranges.shorten(done.kept()))
                        + ". " + startAfter(others),
                new PartitionsResult(
                        selected.set(),
                        backup.count(),
                        done.written().stream().boxed().toList(),
                        done.kept().stream().boxed().toList()));
    }

    private int restoreGroup(InputStream source) throws IOException {
        if (only != null) {
            throw new IllegalArgumentException(
                    "--only needs a backup of all partitions, which " + location + " is not");
        }
        byte[] beginning = source.readNBytes(BEGINNING_BYTES);
        Optional<String> stored = Backup.groupOf(new ByteArrayInputStream(beginning));
        InputStream in = new SequenceInputStream(new ByteArrayInputStream(beginning), source);
        // CONSENSO_GROUP may name the partitions to which this backup belongs.
        String name = Optional.ofNullable(group)
                .filter(given -> isGroupExplicit()
                        || !stored.flatMap(PartitionName::setOf).equals(Optional.of(given)))
                .or(() -> stored)
                .orElseThrow(() ->
                        new IllegalArgumentException("the group of " + location + " is unknown; name it with --group"));
        Optional<String> other = stored.filter(Predicate.not(name::equals));
        if (other.isPresent() && !isGroupExplicit()) {
            // The name may only be damaged.
            Backup.verify(in);
            throw new IllegalArgumentException("the backup is of group '" + other.get() + "', not '" + name
                    + "' as in CONSENSO_GROUP; to restore it under that name, give it with --group");
        }
        stored.flatMap(PartitionName::parse).ifPresent(former -> requireSameKeys(former, name));
        requireSameName(stored.orElse(name), name);
        Optional<PartitionName> part = PartitionName.parse(name);
        Backup backup = inStorage(storage -> {
            if (part.isPresent()) {
                new StoredPartitions(storage).prepare(part.get());
            }
            Backup restored = Backup.restore(in, storage, name, id);
            declare(storage, name);
            return restored;
        });
        String renamed = other.map(former -> " group '" + former + "' as '" + name + "',")
                .orElse("");
        return print(
                "Restored" + renamed + " up to entry " + backup.index() + ". "
                        + (part.isPresent() ? START : startAlone()),
                backup);
    }

    private static void requireSameKeys(PartitionName from, String to) {
        if (to.equals(from.set())
                || PartitionName.parse(to)
                        .filter(other -> other.number() != from.number() || other.count() != from.count())
                        .isPresent()) {
            throw new IllegalArgumentException(
                    "the backup is of " + from.group() + ", which has other keys than " + to);
        }
    }

    @SuppressWarnings("try") // the ownership is only held
    private <T> T inStorage(Step<T> step) throws IOException {
        if (Files.exists(data.resolve("STORAGE"))) {
            RocksStorage.requireClosed(data);
        }
        try (Closeable _ = FileOwnership.keep(data);
                Storage storage = RocksStorage.at(
                                data, RocksOptions.builder().cluster(cluster).build())
                        .open(id)) {
            return step.run(storage);
        }
    }
}
