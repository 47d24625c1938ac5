// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

/** Receives the changes of a {@link SharedMap}, one at a time. While a call blocks, changes wait. An exception is logged. */
public interface MapWatcher {
    /** An entry has changed. Called once for each change, in the order of the log. */
    void onChange(MapChange change);

    /**
     * Some changes may have been missed, because the replica has restored a snapshot, because 64 MiB of them waited for
     * this watcher, or because a remote client has just begun, has fallen behind or has followed a new history. Read the
     * entries again. Later changes are reported as usual.
     */
    void onMissedChanges();

    /**
     * No further changes will be reported, because the remote client is closed or its group was restored or recovered.
     * By default, calls {@link #onMissedChanges}.
     */
    default void onEnd(Throwable cause) {
        onMissedChanges();
    }
}
