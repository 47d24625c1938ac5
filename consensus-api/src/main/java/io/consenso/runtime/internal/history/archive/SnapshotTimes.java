// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore.Stored;
import java.util.Optional;

/** Notes when the newest local snapshot has appeared. One from before the start gets the time of the start. */
final class SnapshotTimes {
    private final Host host;
    private volatile Seen seen;

    private record Seen(Optional<Stored> snapshot, long copiedAt, SnapshotTime time) {}

    SnapshotTimes(Host host, Optional<Stored> latest, long copiedAt) {
        this.host = host;
        seen = new Seen(latest, copiedAt, now());
    }

    /** A state that was copied from a peer counts as a start, because that peer may run another build. Loop lane. */
    void observe(Optional<Stored> latest, long copiedAt) {
        Seen before = seen;
        if (copiedAt != before.copiedAt()) {
            seen = new Seen(latest, copiedAt, now());
        } else if (!latest.equals(before.snapshot())) {
            seen = new Seen(latest, copiedAt, takenNow(before));
        }
    }

    /** Returns the time of a snapshot, which the loop may not have seen yet. Any thread. */
    SnapshotTime of(Stored snapshot) {
        Seen known = seen;
        return known.snapshot().equals(Optional.of(snapshot)) ? known.time() : takenNow(known);
    }

    private SnapshotTime takenNow(Seen before) {
        return new SnapshotTime(before.time().startedMillis(), host.wallMillis());
    }

    private SnapshotTime now() {
        long millis = host.wallMillis();
        return new SnapshotTime(millis, millis);
    }
}
