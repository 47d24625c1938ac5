// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.migration.MigrationException;
import java.io.FileNotFoundException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Finds the kind of a failure from its causes. Java and RocksDB report most errors of the system only as text, which a
 * locale may translate. An error that is not recognised is {@link Kind#IO_ERROR}, never damage.
 */
public final class Diagnosis {
    private static final int CAUSES_MAX = 32;
    private static final List<String> FULL = List.of("No space left on device", "quota exceeded", "not enough space");
    private static final List<String> NOT_PERMITTED =
            List.of("Permission denied", "Operation not permitted", "Read-only file system", "Access is denied");

    private Diagnosis() {}

    /** Returns whether the failure proves that stored data is missing or differs from what was written. */
    public static boolean isDamage(Throwable failure) {
        return kind(failure) == Kind.DAMAGED;
    }

    public static Kind kind(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            Optional<Kind> kind = ownKind(cause);
            if (kind.isPresent()) {
                return kind.get();
            }
            cause = cause.getCause();
        }
        return Kind.IO_ERROR;
    }

    /** Returns the message. That of some exceptions for files is only a path, so this adds what happened. */
    public static String describe(Throwable failure) {
        if (failure instanceof AccessDeniedException denied && denied.getReason() == null) {
            return denied.getMessage() + ": Permission denied";
        }
        boolean isOnlyPath = failure instanceof FileSystemException file && file.getReason() == null;
        return isOnlyPath || failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    private static Optional<Kind> ownKind(Throwable failure) {
        if (failure instanceof UnusableStorageException known) {
            return Optional.of(known.kind());
        }
        if (failure instanceof MigrationException known) {
            return Optional.of(known.kind());
        }
        if (failure instanceof DamagedRecordException) {
            return Optional.of(Kind.DAMAGED);
        }
        if (failure instanceof AccessDeniedException) {
            return Optional.of(Kind.NOT_PERMITTED);
        }
        if (failure instanceof RocksDBException rocks && rocks.getStatus() != null) {
            return ofRocksDb(rocks.getStatus());
        }
        // The message of a wrapper repeats that of its cause, and may contain the name of a group.
        return failure.getCause() == null ? ofSystem(reason(failure)) : Optional.empty();
    }

    /** Returns the text of the system's error without the path, where they can be separated. */
    private static String reason(Throwable failure) {
        String text = String.valueOf(failure instanceof FileSystemException e ? e.getReason() : failure.getMessage());
        return failure instanceof FileNotFoundException ? text.substring(text.lastIndexOf('(') + 1) : text;
    }

    private static Optional<Kind> ofSystem(String text) {
        if (FULL.stream().anyMatch(text::contains)) {
            return Optional.of(Kind.FULL);
        }
        return NOT_PERMITTED.stream().anyMatch(text::contains) ? Optional.of(Kind.NOT_PERMITTED) : Optional.empty();
    }

    /** RocksDB also says "corruption" if it cannot open or read a table, and then quotes the error. */
    private static Optional<Kind> ofRocksDb(Status status) {
        String text = String.valueOf(status.getState());
        if (status.getSubCode() == Status.SubCode.NoSpace) {
            return Optional.of(Kind.FULL);
        }
        if (status.getCode() == Status.Code.Corruption
                && (!text.contains("IO error") || text.contains("IO error: No such file or directory"))) {
            return Optional.of(Kind.DAMAGED);
        }
        boolean isLocked = status.getCode() == Status.Code.IOError
                && Stream.of("While lock file", "lock hold by current process").anyMatch(text::startsWith);
        return isLocked ? Optional.of(Kind.IN_USE) : ofSystem(text);
    }
}
