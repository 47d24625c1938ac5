// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The real files of a simulated disk. Nothing is created before the first request for a directory.
 *
 * <p>A task of a process that has died continues until it blocks, and its lost writes seem to succeed. It must not
 * delete what the next process needs, so the files are moved aside at the death, and back at the next request.
 */
final class StateFiles {
    private final TemporaryFiles files;
    private @Nullable Path home;
    private @Nullable Path aside;

    StateFiles(TemporaryFiles files) {
        this.files = files;
    }

    /** Returns the directory of the replica of a group. It need not exist. */
    Path ofReplica(String group) {
        return settled().resolve(nameOf("replica-", group));
    }

    /** Returns a directory that belongs to the application. It exists. */
    Path ofApplication(String group) {
        return TemporaryFiles.create(settled().resolve(nameOf("application-", group)));
    }

    /** Returns a directory that no process will read. */
    Path ofTheDead() {
        return files.newPath();
    }

    /** Hashes the name of the group, because a file system may ignore its case, or refuse its characters or length. */
    private static String nameOf(String prefix, String group) {
        return prefix + UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8));
    }

    private Path settled() {
        if (home == null) {
            home = TemporaryFiles.create(files.newPath());
        }
        if (aside != null) {
            TemporaryFiles.delete(home);
            TemporaryFiles.move(aside, home);
            aside = null;
        }
        return home;
    }

    void processDied() {
        if (home != null && aside == null) {
            aside = files.newPath();
            TemporaryFiles.move(home, aside);
        }
    }

    void remove(String group) {
        if (home != null) {
            TemporaryFiles.delete(ofReplica(group));
        }
    }

    /** Returns a copy of all files; null if there are none. */
    @Nullable
    Path copy() {
        return home == null ? null : TemporaryFiles.copy(aside == null ? home : aside, files.newPath());
    }

    /** Replaces all files with those of a copy, or with none. */
    void replace(@Nullable Path copy) {
        if (home == null && copy == null) {
            return;
        }
        TemporaryFiles.delete(settled());
        if (copy == null) {
            TemporaryFiles.create(settled());
        } else {
            TemporaryFiles.copy(copy, settled());
        }
        processDied();
    }
}
