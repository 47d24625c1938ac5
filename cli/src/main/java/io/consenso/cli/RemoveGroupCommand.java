// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.storage.rocksdb.GroupRemoval;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes groups from a stopped node. The name is no option, so that no variable can supply it. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "remove-group",
        description = "Offline: moves the data of a group, or of all partitions of a name, aside.")
final class RemoveGroupCommand extends DirectoryCommand {
    private static final int NAMED_MAX = 5;

    @Parameters(paramLabel = "NAME", description = "The group, or the name of the partitions.")
    private String name;

    @Option(names = "--yes", description = "Moves the data. Without it, nothing changes.")
    private boolean yes;

    /** The path is null if nothing was moved. */
    record Result(List<String> groups, String movedTo) {}

    @Override
    public Integer call() throws IOException {
        List<String> groups;
        Path aside = null;
        try (Progress progress = new Progress("reading " + data)) {
            groups = find();
            if (yes && !groups.isEmpty()) {
                aside = move(groups, progress);
            }
        }
        Result result = new Result(groups, aside == null ? null : aside.toString());
        String listed = groups.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (groups.size() > NAMED_MAX ? " and " + (groups.size() - NAMED_MAX) + " more" : "");
        if (groups.isEmpty()) {
            return print(data + " has no data of '" + name + "'.", result);
        } else if (aside != null) {
            return print(
                    "Moved " + listed + " to " + aside + ". Delete that when you do not need it any more.", result);
        }
        print(
                "Nothing has changed. To move " + listed
                        + " aside, repeat the command with --yes. This may be the only copy.",
                result);
        return Consenso.FAILED;
    }

    /** The record is last, so that an interruption leaves no partitions without it. */
    private List<String> find() throws IOException {
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            StoredPartitions stored = new StoredPartitions(storage);
            if (stored.groups().contains(name)) {
                return List.of(name);
            } else if (storage.groups().contains(name)) {
                throw new IllegalArgumentException("'" + name + "' is no group; it is removed with all its partitions");
            }
            List<String> groups = new ArrayList<>(stored.groupsOf(name));
            if (PartitionName.isNameOfSet(name)) {
                String record = StoredPartitions.recordOf(name);
                if (storage.groups().contains(record) && !stored.groups().contains(record)) {
                    groups.add(record);
                }
            }
            return List.copyOf(groups);
        }
    }

    @SuppressWarnings("try") // the ownership is only closed
    private Path move(List<String> groups, Progress progress) throws IOException {
        try (Closeable _ = FileOwnership.keep(data)) {
            return GroupRemoval.moveAside(data, groups, progress::step);
        }
    }
}
