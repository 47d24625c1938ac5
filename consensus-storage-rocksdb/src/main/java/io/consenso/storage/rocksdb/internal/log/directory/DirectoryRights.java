// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.OwnerFiles;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Takes the rights of other users from a storage directory, which an earlier release or a copy may have left open. */
public final class DirectoryRights {
    private static final Pattern PARTS = Pattern.compile(
            "(STORAGE|MARK)(\\.tmp)?|LOCK|USE-RESERVE|log|snapshots|(OWNER|damaged|outdated|migration)-\\p{XDigit}+");

    private DirectoryRights() {}

    /** Call this with the directory's lock held. */
    public static void restrict(Path directory) {
        OwnerFiles.restrict(directory, PARTS.asMatchPredicate());
        // These may be mount points that only root can change, or may contain links to other disks.
        OwnerFiles.restrict(directory.resolve("log"), name -> name.equals("journal") || name.equals("rocksdb"));
        OwnerFiles.restrict(directory.resolve("snapshots"), name -> name.matches("\\d+-.*"));
    }
}
