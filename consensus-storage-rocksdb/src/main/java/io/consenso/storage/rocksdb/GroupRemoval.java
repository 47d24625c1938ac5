// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Internal;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.internal.file.MissingFiles;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.ClosedDirectory;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.table.DatabaseRebuild;
import io.consenso.storage.rocksdb.internal.space.OutdatedCopies;
import io.consenso.storage.rocksdb.internal.space.StateVolume;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Removes groups from a closed storage without destroying their data. All groups share the log, so the whole log is
 * copied first. The copy is a storage that {@link ReadOnlyStorage} opens. It lacks the snapshots of the other groups.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class GroupRemoval {
    private final Path directory;
    private final Path aside;
    private final Consumer<String> progress;

    private GroupRemoval(Path directory, Path aside, Consumer<String> progress) {
        this.directory = directory;
        this.aside = aside;
        this.progress = progress;
    }

    /**
     * Copies the data of these groups to a new subdirectory, durably, then removes the groups. Returns the subdirectory.
     *
     * @param progress receives a description of each step
     */
    public static Path moveAside(Path directory, Collection<String> groups, Consumer<String> progress)
            throws IOException {
        return moveAside(directory, ClosedDirectory.DAMAGED, groups, progress);
    }

    /** Does the same for copies of which another node has a more recent one. A node deletes them if it needs their room. */
    public static Path moveOutdatedAside(Path directory, Collection<String> groups, Consumer<String> progress)
            throws IOException {
        return moveAside(directory, OutdatedCopies.PREFIX, groups, progress);
    }

    private static Path moveAside(Path directory, String prefix, Collection<String> groups, Consumer<String> progress)
            throws IOException {
        try {
            Path aside = copyAside(directory, prefix, groups, progress);
            if (prefix.equals(OutdatedCopies.PREFIX)) {
                OutdatedCopies.label(aside, groups);
            }
            progress.accept("removing " + groups);
            Identity identity = ClosedDirectory.identity(directory);
            RocksOptions options =
                    RocksOptions.builder().cluster(identity.clusterId()).build();
            try (Storage storage = RocksStorage.at(directory, options).open(identity.self())) {
                for (String group : groups) {
                    storage.removeGroup(group);
                }
            }
            return aside;
        } catch (IOException e) {
            throw Refusals.of(directory, e);
        }
    }

    private static Path copyAside(Path directory, String prefix, Collection<String> groups, Consumer<String> progress)
            throws IOException {
        List<Path> parts = new ArrayList<>();
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            for (String group : groups) {
                parts.add(storage.snapshotsOf(group));
                parts.add(StateVolume.filesIn(storage.snapshotsOf(group)));
            }
            parts.add(DatabaseRebuild.locate(directory.resolve("log/rocksdb")));
            for (String name : List.of("log/journal", "MARK", "STORAGE")) {
                parts.add(directory.resolve(name));
            }
            GroupRemoval removal =
                    new GroupRemoval(directory, ClosedDirectory.createAside(directory, prefix), progress);
            removal.copyOrDiscard(parts);
            return removal.aside;
        }
    }

    private void copyOrDiscard(List<Path> parts) throws IOException {
        try {
            for (Path part : parts) {
                if (!MissingFiles.isMissing(part)) {
                    copy(part);
                    DurableFiles.syncParent(copyOf(part));
                }
            }
        } catch (IOException e) {
            try {
                DurableFiles.deleteTree(aside);
            } catch (IOException another) {
                e.addSuppressed(another);
            }
            throw e;
        }
    }

    private Path copyOf(Path path) {
        return aside.resolve(directory.relativize(path));
    }

    private void copy(Path path) throws IOException {
        Path target = copyOf(path);
        if (Files.isDirectory(path)) {
            DurableFiles.createDirectories(target);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(path, Files::isRegularFile)) {
                for (Path file : files) {
                    copy(file);
                }
            }
            DurableFiles.syncDirectory(target);
        } else if (!link(path, target)) {
            progress.accept("copying " + path);
            DurableFiles.sync(Files.copy(path, target), StandardOpenOption.WRITE);
        }
    }

    /** Tables and snapshots never change, so a second name keeps them without using space. */
    private static boolean link(Path file, Path target) throws IOException {
        if (!file.toString().endsWith(".sst")
                && !file.toString().endsWith(".snapshot")
                && !StateVolume.isStored(file)) {
            return false;
        }
        try {
            Files.createLink(target, file);
            return true;
        } catch (UnsupportedOperationException | FileSystemException _) {
            return false;
        }
    }
}
