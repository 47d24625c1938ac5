// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a storage directory cannot be opened. {@link #kind} says why. The message is one line with the directory,
 * the {@link #problem} and the advice for its kind.
 *
 * <p>Never delete only a part of a directory: its replicas would forget what they have confirmed, and would still vote.
 */
public final class UnusableStorageException extends IOException {
    private static final long serialVersionUID = 1;

    /** Why a directory cannot be opened. Only {@link #DAMAGED} says that something is wrong with its data. */
    public enum Kind {
        /** Stored data is missing, or differs from what was written. */
        DAMAGED("The data is damaged. Delete nothing; run 'consenso repair', which shows what can be done."),

        /** The volume or the quota has too little space. */
        FULL("The disk is too full. Free some space outside the directory, or enlarge the volume."),

        /** A later build wrote the directory, in a format that this build does not know. */
        TOO_NEW("A newer build of Consenso wrote it. Use that build or a later one."),

        /** The directory has an older format. A tool does not migrate it, or something prevents the migration. */
        NEEDS_MIGRATION("Start its node with this build to migrate it. "
                + "If that finds damage, move all of the directory away and replace the disk."),

        /** A node or a tool has the directory open. */
        IN_USE("Stop the node or the tool that uses it, or choose another directory."),

        /** The user may not read or write a file, or the file system is read-only. */
        NOT_PERMITTED("Run as the user that owns the directory, and check its permissions and its mount."),

        /** The class path has no RocksDB that this build can use on this platform. */
        WRONG_ROCKSDB("Use the version of org.rocksdb:rocksdbjni that consensus-storage-rocksdb depends on."),

        /** The directory belongs to another peer or cluster. */
        WRONG_IDENTITY("Check the path, the id of the peer and the name of the cluster."),

        /** The path is not the directory of a node. */
        NO_STORAGE("Check the path, and that its volume is mounted."),

        /** Reading or writing failed for another reason, such as a failing disk. The data may be intact. */
        IO_ERROR("The data may be intact. Check the disk and the log of the system, then try again.");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        /** Returns what an operator should do, in one line. */
        public String advice() {
            return advice;
        }
    }

    private final Kind kind;
    private final String problem;

    /** Creates the exception. The problem is one line, without the directory and without a final period. */
    public UnusableStorageException(Kind kind, Path directory, String problem, @Nullable Throwable cause) {
        super("storage " + directory + " cannot be used: " + problem + ". " + kind.advice(), cause);
        this.kind = kind;
        this.problem = problem;
    }

    /** Returns why the directory cannot be opened. */
    public Kind kind() {
        return kind;
    }

    /** Returns what was expected and what was found, without the directory and the advice. */
    public String problem() {
        return problem;
    }
}
