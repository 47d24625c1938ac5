// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.StoredGroup;
import io.consenso.spi.Entry;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command for the directory of a node that does not run. */
@NullUnmarked // picocli fills the fields
abstract class DirectoryCommand extends PrintingCommand {
    @Option(names = "--data", required = true, paramLabel = "DIR", description = "The directory of the node.")
    Path data;

    record GroupRow(String group, String engine, long snapshot, long lastEntry) {
        @Override
        public String toString() {
            return group + " (" + engine + "): no damage; snapshot up to entry " + snapshot + ", log up to entry "
                    + lastEntry;
        }
    }

    RocksStorage openWith(String group) throws IOException {
        RocksStorage.requireClosed(data);
        RocksStorage storage = RocksStorage.openExisting(data);
        List<String> groups = storage.groups();
        if (!groups.contains(group)) {
            storage.close();
            throw new IllegalArgumentException(data + " has the groups " + groups + ", not '" + group + "'");
        }
        return storage;
    }

    /** Reads everything. Throws if something is damaged. */
    List<GroupRow> verify() throws IOException {
        List<GroupRow> rows = new ArrayList<>();
        try (RocksStorage storage = RocksStorage.openExisting(data)) {
            for (String name : storage.groups()) {
                StoredGroup group = new StoredGroup(storage, name);
                group.verify();
                long snapshot = storage.snapshots(name)
                        .latest()
                        .map(stored -> stored.meta().index())
                        .orElse(0L);
                rows.add(new GroupRow(
                        name, group.engine(), snapshot, storage.log(name).lastIndex()));
            }
        }
        return rows;
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "restore", description = "Offline: restores a backup as the first member of a new history.")
    static final class Restore extends DirectoryCommand {
        @Parameters(paramLabel = "FILE", description = "The backup.")
        private Path file;

        @Option(names = "--id", required = true, paramLabel = "ID", description = "The name of the first member.")
        private PeerId id;

        @Option(
                names = "--cluster",
                defaultValue = "default",
                paramLabel = "NAME",
                description = "The cluster in the options of the node; 'default' unless set.")
        private String cluster;

        @Option(names = "--group", required = true, paramLabel = "NAME", description = "The name of the group.")
        private String group;

        @Override
        public Integer call() throws IOException {
            if (Files.exists(data.resolve("STORAGE"))) {
                RocksStorage.requireClosed(data);
            }
            try (InputStream in = Files.newInputStream(file);
                    RocksStorage storage = RocksStorage.open(
                            data, id, RocksOptions.builder().cluster(cluster).build())) {
                Backup backup = Backup.restore(in, storage, group, id);
                return print(
                        "Restored up to entry " + backup.index() + ". Start " + id
                                + " as the only voter, then add the others.",
                        backup);
            }
        }
    }

    @Command(name = "verify", description = "Offline: checks all logs and snapshots of a directory.")
    static final class Verify extends DirectoryCommand {
        @Override
        public Integer call() throws IOException {
            RocksStorage.requireClosed(data);
            List<GroupRow> rows = verify();
            return print(rows.stream().map(GroupRow::toString).collect(Collectors.joining("\n")), rows);
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "dump", description = "Offline: prints the log of a group.")
    static final class Dump extends DirectoryCommand {
        private static final int SHOWN_BYTES = 40;

        @Option(names = "--group", required = true, paramLabel = "NAME", description = "The name of the group.")
        private String group;

        @Option(names = "--from", paramLabel = "INDEX", description = "The first entry to print.")
        private long from;

        record EntryRow(long index, long epoch, String kind, List<String> valuesBase64) {}

        @Override
        public Integer call() throws IOException {
            try (RocksStorage storage = openWith(group)) {
                new StoredGroup(storage, group).forEach(from, this::printEntry);
            }
            return 0;
        }

        private void printEntry(StoredGroup.Content content) {
            Entry entry = content.entry();
            String kind = entry.kind().name().toLowerCase(Locale.ROOT);
            String values = content.values().stream()
                    .map(value -> " " + shortened(value))
                    .collect(Collectors.joining());
            List<String> encoded = content.values().stream()
                    .map(value -> Base64.getEncoder().encodeToString(value.toArray()))
                    .toList();
            print(
                    entry.index() + " epoch " + entry.epoch() + " " + kind + values,
                    new EntryRow(entry.index(), entry.epoch(), kind, encoded));
        }

        private static String shortened(Bytes value) {
            return IntStream.range(0, Math.min(value.length(), SHOWN_BYTES))
                    .map(i -> value.get(i) & 0xFF)
                    .mapToObj(code ->
                            code >= ' ' && code <= '~' ? Character.toString(code) : String.format("\\x%02x", code))
                    .collect(Collectors.joining("", "\"", value.length() > SHOWN_BYTES ? "\"..." : "\""));
        }
    }

    /** Never removes single records: the replica would forget what it has confirmed, and would still vote. */
    @NullUnmarked // picocli fills the fields
    @Command(
            name = "repair",
            description = "Offline: moves damaged data aside, so that the node can get it again from its groups.")
    static final class Repair extends DirectoryCommand {
        @Option(names = "--yes", description = "Moves the data. Without it, nothing changes.")
        private boolean yes;

        record Result(String damage, String movedTo) {}

        @Override
        public Integer call() throws IOException {
            RocksStorage.requireClosed(data);
            try {
                verify();
                return print("no damage", new Result(null, null));
            } catch (IOException damage) {
                if (yes) {
                    Path aside = RocksStorage.moveAside(data);
                    return print(
                            "Moved the data to " + aside
                                    + ". Start the node, then run replace-disk for each of its groups.",
                            new Result(damage.getMessage(), aside.toString()));
                }
                print(
                        damage.getMessage()
                                + "\nNothing has changed. If the other members work, repeat the command with --yes.",
                        new Result(damage.getMessage(), null));
                return Consenso.FAILED;
            }
        }
    }
}
