// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Bytes;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.runtime.StoredGroup;
import io.consenso.spi.Entry;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command for the directory of a node that does not run. */
@NullUnmarked // picocli fills the fields
abstract class DirectoryCommand extends PrintingCommand {
    @Option(names = "--data", required = true, paramLabel = "DIR", description = "The directory of the node.")
    Path data;

    @NullUnmarked // the damage is null in JSON
    @Command(name = "verify", description = "Offline: checks all logs and snapshots of a directory.")
    static final class Verify extends DirectoryCommand {
        private static final String ADVICE = "A node fetches the damaged data from the other members when it runs. "
                + "If there are none, or if a replica halts, run 'consenso repair'.";

        record GroupRow(String group, String engine, long snapshot, long lastEntry, String damage) {
            @Override
            public String toString() {
                return group + " (" + engine + "): "
                        + (damage != null
                                ? "DAMAGED: " + damage
                                : "no damage; snapshot up to entry " + snapshot + ", log up to entry " + lastEntry);
            }
        }

        @Override
        public Integer call() throws IOException {
            List<GroupRow> rows = new ArrayList<>();
            try (Progress progress = new Progress("reading " + data);
                    ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
                for (String group : new StoredPartitions(storage).groups()) {
                    progress.step("checking group " + group);
                    rows.add(verify(storage, group));
                }
            }
            List<String> lines = new ArrayList<>();
            rows.forEach(row -> lines.add(row.toString()));
            boolean isDamaged = rows.stream().anyMatch(row -> row.damage() != null);
            if (isDamaged || rows.isEmpty()) {
                lines.add(isDamaged ? ADVICE : "no groups");
            }
            print(lines, rows);
            return isDamaged ? Consenso.FAILED : 0;
        }

        private static GroupRow verify(ReadOnlyStorage storage, String group) throws IOException {
            Optional<Storage.Damage> damage = storage.verify(group);
            long snapshot = damage.filter(Storage.Damage::isInSnapshot).isPresent()
                    ? 0
                    : storage.snapshots(group)
                            .latest()
                            .map(stored -> stored.meta().index())
                            .orElse(0L);
            StoredGroup stored = new StoredGroup(storage, group);
            if (damage.isEmpty()) {
                // The checksums are right. This also decodes the commands.
                stored.forEach(0, _ -> {});
            }
            return new GroupRow(
                    group,
                    stored.engine(),
                    snapshot,
                    storage.log(group).lastIndex(),
                    damage.map(Storage.Damage::cause).orElse(null));
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "dump", description = "Offline: prints the log of a group.")
    static final class Dump extends DirectoryCommand {
        private static final int SHOWN_BYTES = 40;

        @Option(names = "--group", paramLabel = "NAME", description = "The name of the group, if there are several.")
        private String group;

        @Option(names = "--from", paramLabel = "INDEX", description = "The first entry to print.")
        private long from;

        record EntryRow(long index, long epoch, String kind, List<String> valuesBase64) {}

        @Override
        public Integer call() throws IOException {
            try (ReadOnlyStorage storage = open()) {
                StoredPartitions stored = new StoredPartitions(storage);
                group = group != null ? group : ReadingCommand.onlyName(stored.groups());
                stored.requireOneGroup(group, "");
                new StoredGroup(storage, group).forEach(from, this::printEntry);
            }
            return 0;
        }

        @SuppressWarnings("try") // the progress is only closed
        private ReadOnlyStorage open() throws IOException {
            try (Progress _ = new Progress("reading " + data)) {
                return ReadOnlyStorage.open(data);
            }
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
}
