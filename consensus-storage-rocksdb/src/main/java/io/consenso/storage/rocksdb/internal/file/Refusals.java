// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.nio.file.Path;

/** Creates the exceptions that refuse a directory. */
public final class Refusals {
    private Refusals() {}

    /** Reports proved damage. */
    public static UnusableStorageException damaged(Path directory, String problem) {
        return of(Kind.DAMAGED, directory, problem);
    }

    public static UnusableStorageException of(Kind kind, Path directory, String problem) {
        return new UnusableStorageException(kind, directory, problem, null);
    }

    /** Returns the failure as an exception of the kind that its causes prove. */
    public static UnusableStorageException of(Path directory, Exception failure) {
        return failure instanceof UnusableStorageException known
                ? known
                : new UnusableStorageException(
                        Diagnosis.kind(failure), directory, Diagnosis.describe(failure), failure);
    }
}
