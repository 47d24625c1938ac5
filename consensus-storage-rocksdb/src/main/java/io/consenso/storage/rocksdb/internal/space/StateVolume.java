// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import io.consenso.internal.disk.BudgetedDisk;
import io.consenso.internal.disk.SpaceState;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The volume of a storage, as the states in files use it. */
public record StateVolume(SpaceBudget budget, OutdatedCopies outdated, Duration checkInterval) implements BudgetedDisk {
    /** Returns the directory for the state of a group. It is moved and deleted with the group's snapshots. */
    public static Path directoryIn(Path snapshotsOfGroup) {
        return snapshotsOfGroup.resolve("state");
    }

    /** Returns where the runtime keeps the files of the group's snapshot. They never change. */
    public static Path filesIn(Path snapshotsOfGroup) {
        return directoryIn(snapshotsOfGroup).resolve("files");
    }

    /** Returns whether a file is in {@link #filesIn}. */
    public static boolean isStored(Path file) {
        Path parent = file.getParent();
        return parent != null && parent.endsWith(Path.of("state", "files"));
    }

    @Override
    public void sync(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            DurableFiles.syncDirectory(path);
        } else {
            DurableFiles.syncFile(path);
        }
    }

    @Override
    public long availableBytes() {
        return budget.roomFor(SpaceBudget.Use.STATE_FILES);
    }

    @Override
    public long availableBytesForFetch() {
        return budget.roomFor(SpaceBudget.Use.FETCH);
    }

    @Override
    public void needRoom(String group) {
        outdated.needRoom(group);
    }

    @Override
    public SpaceState state() {
        return budget.state();
    }
}
