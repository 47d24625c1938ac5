// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.io.IOException;
import java.io.InputStream;

/**
 * Advanced: an actively replicated state in files, for another database than that of {@code RocksStateMachine}. It needs
 * snapshots as streams only if its group has had them before.
 */
public interface DiskStateMachine extends StateMachine, DiskState {
    /** Called only below the version {@link #directoriesFrom}. */
    @Override
    default Snapshot snapshot() {
        throw new UnsupportedOperationException(
                getClass().getName() + " must override snapshot(), because directoriesFrom() is above 1");
    }

    /** Called only if the newest snapshot is a stream, after {@link #open} with an empty directory. */
    @Override
    default void restore(InputStream in) throws IOException {
        throw new IOException("the snapshot is a stream, so " + getClass().getName() + " must override restore()");
    }
}
