// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.DiskState;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.SpaceState;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.node.GroupSpace;
import java.io.IOError;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a state give up space although it gets no commands, for example while another group fills the volume or commands
 * are refused. Its feed drops the events that have no room, and its deletions leave the heap, so that compactions see
 * them. Runs no timer for a state that could free nothing. Apply lane only.
 */
public final class SpaceWatch {
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Optional<Feed> feed;
    private final StateAccess apply;
    private final GroupSpace space;
    private final boolean hasFiles;
    private boolean isArmed;
    private long changesWhenArmed;

    public SpaceWatch(Optional<Feed> feed, StateAccess apply, GroupSpace space) {
        this.feed = feed;
        this.apply = apply;
        this.space = space;
        hasFiles = apply.replication().state().feature(DiskState.class).isPresent();
    }

    /** Returns whether the state can have anything to free. */
    public boolean isNeeded() {
        return feed.isPresent() || hasFiles;
    }

    /** Call it after commands. The timer does not keep a closed replica in memory. */
    public void arm() {
        if (!isArmed
                && !apply.isEnding()
                && (shrinkableFeed().isPresent() || deletions().isPresent())) {
            isArmed = true;
            changesWhenArmed = apply.changes();
            var self = new WeakReference<>(this);
            apply.lane()
                    .after(PAUSE_NANOS, () -> Optional.ofNullable(self.get()).ifPresent(SpaceWatch::check));
        }
    }

    private void check() {
        isArmed = false;
        if (!apply.isEnding() && apply.mayRead()) {
            try {
                shrinkableFeed().ifPresent(Feed::checkSpace);
                // A busy state with enough space fills its buffer first, which is cheaper.
                if (apply.changes() == changesWhenArmed || space.state() != SpaceState.ENOUGH) {
                    deletions().ifPresent(ReservedRows::writeBuffered);
                }
            } catch (IOError e) {
                apply.fail(e);
            }
        }
        arm();
    }

    private Optional<Feed> shrinkableFeed() {
        return feed.filter(events -> events.store().mayFreeSpace());
    }

    private Optional<ReservedRows> deletions() {
        return hasFiles
                ? apply.replication().state().feature(ReservedRows.class).filter(ReservedRows::buffersDeletions)
                : Optional.empty();
    }
}
