// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * The copies that a take-over has moved aside, because another node had a more recent one. They stay for the operator,
 * unless a replica of the same group needs their room. Thread-safe.
 */
public final class OutdatedCopies {
    /** The name of such a folder, before the time. */
    public static final String PREFIX = "outdated-";

    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    /** This file in such a folder has the names of its groups, one in each line. */
    private static final String GROUPS = "GROUPS";

    private final Path directory;
    private final Set<String> needingRoom = ConcurrentHashMap.newKeySet();

    public OutdatedCopies(Path directory) {
        this.directory = directory;
    }

    /** Records which groups a folder has. Without that, it is never deleted. */
    public static void label(Path folder, Collection<String> groups) throws IOException {
        DurableFiles.syncFile(Files.write(folder.resolve(GROUPS), groups));
        DurableFiles.syncDirectory(folder);
    }

    void needRoom(String group) {
        needingRoom.add(group);
    }

    /** Deletes the folders with a group that has needed room since the last call. That can take long. */
    public void deleteIfNeeded() throws IOException {
        List<String> groups = List.copyOf(needingRoom);
        if (!needingRoom.removeAll(groups)) {
            return;
        }
        try (DirectoryStream<Path> copies = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path copy : copies) {
                if (String.valueOf(copy.getFileName()).matches(PREFIX + "[0-9]+")
                        && Files.isRegularFile(copy.resolve(GROUPS))
                        && Files.readAllLines(copy.resolve(GROUPS)).stream().anyMatch(groups::contains)) {
                    LOG.warn(
                            "deletes {}, which a take-over has moved aside, because the new copy needs the room", copy);
                    DurableFiles.deleteTree(copy);
                }
            }
        }
    }
}
