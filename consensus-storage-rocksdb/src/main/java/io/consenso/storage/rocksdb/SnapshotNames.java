// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Internal;
import io.consenso.SnapshotMeta;
import io.consenso.storage.rocksdb.internal.file.OldSnapshotNames;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Names, lists and opens snapshot files. New names are ASCII, but there may be {@link OldSnapshotNames}.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class SnapshotNames {
    private static final String SUFFIX = ".snapshot";

    private SnapshotNames() {}

    public static String of(SnapshotMeta meta) {
        return String.format(Locale.ROOT, "%020d-%020d%s", meta.index(), meta.epoch(), SUFFIX);
    }

    /** Returns the files of all snapshots in the directory, the one with the highest index and epoch first. */
    public static List<Path> newestFirst(Path directory) throws IOException {
        List<Path> paths = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            found.forEach(paths::add);
        }
        paths.sort(Comparator.comparing(OldSnapshotNames::inAscii).reversed());
        return paths;
    }

    /** Opens a file that {@link #newestFirst} has returned, for reading. */
    public static RandomAccessFile open(Path file) throws IOException {
        return OldSnapshotNames.open(file);
    }
}
