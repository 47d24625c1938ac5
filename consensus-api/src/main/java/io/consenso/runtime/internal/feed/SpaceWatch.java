// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.internal.core.apply.StateAccess;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a feed give up space although it gets no events, for example while another group fills the volume or commands
 * are refused. Runs no timer for a feed that could free nothing. Apply lane only.
 */
public final class SpaceWatch {
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Feed feed;
    private final StateAccess apply;
    private boolean isArmed;

    public SpaceWatch(Feed feed, StateAccess apply) {
        this.feed = feed;
        this.apply = apply;
    }

    /** Call it when the feed may have grown. The timer does not keep a closed replica in memory. */
    public void arm() {
        if (!isArmed && !apply.isEnding() && feed.store().mayFreeSpace()) {
            isArmed = true;
            var self = new WeakReference<>(this);
            apply.lane()
                    .after(PAUSE_NANOS, () -> Optional.ofNullable(self.get()).ifPresent(SpaceWatch::check));
        }
    }

    private void check() {
        isArmed = false;
        if (!apply.isEnding() && apply.mayRead()) {
            feed.checkSpace();
        }
        arm();
    }
}
