// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import io.consenso.Internal;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.io.IOException;

/**
 * A reason against a migration whose kind is known.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class MigrationException extends IOException {
    private static final long serialVersionUID = 1;

    private final Kind kind;

    MigrationException(Kind kind, String problem) {
        super(problem);
        this.kind = kind;
    }

    static MigrationException damaged(String problem) {
        return new MigrationException(Kind.DAMAGED, problem);
    }

    /** Returns the kind of the refusal. */
    public Kind kind() {
        return kind;
    }
}
