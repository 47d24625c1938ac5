// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.DiskState;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import java.io.IOException;

/** The features of a replica whose loop never starts. Only their parts of the state work, on the apply lane. */
public final class OfflineFeatures implements AutoCloseable {
    private final Features features;

    /** Restores the snapshot in the storage of the loop, if there is one. */
    public OfflineFeatures(ReplicaLoop<?> loop) throws IOException {
        var store = new IntactSnapshots(
                loop.context(), loop.apply().replication().state().feature(DiskState.class));
        features = new Features(loop, store, store.latestOrThrow());
        features.effects.feed().ifPresent(Feed::dropBacklog);
    }

    public String lastFiredTimer() {
        return features.effects.timers().lastFired();
    }

    public Outcomes outcomes() {
        return features.digests.outcomes();
    }

    /** Returns the version of the application that is in effect. */
    public int version() {
        return features.migrations.inEffect().application();
    }

    @Override
    public void close() {
        features.closeState();
    }
}
