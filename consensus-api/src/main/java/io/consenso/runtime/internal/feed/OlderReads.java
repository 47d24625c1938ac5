// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.internal.feed.PagesAhead.Rest;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.io.IOError;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@link OlderEvents} on a lane of its own, so that the disk delays no reader that keeps up. Reads the next page of a
 * reader ahead, as fast as the {@link ReadPace} allows. Thread-safe.
 */
final class OlderReads {
    private final ReplicaContext context;
    private final EventStore store;
    private final ReadPace pace;
    private final Consumer<Throwable> fault;
    private final PagesAhead ahead;

    // Guarded by this.
    private Host.@Nullable Lane diskLane;
    private boolean isClosed;

    /**
     * @param timers drops the pages that no reader takes
     * @param fault halts the replica, on any thread
     */
    OlderReads(ReplicaContext context, EventStore store, ReadPace pace, Host.Lane timers, Consumer<Throwable> fault) {
        this.context = context;
        this.store = store;
        this.pace = pace;
        this.fault = fault;
        ahead = new PagesAhead(context.host(), timers, context.node().feeds().pagesAhead());
    }

    /** Removes and returns the events that were read ahead for a page at this place, or returns null. */
    @Nullable
    Rest takeAhead(Place from) {
        return ahead.take(from);
    }

    /** Runs a task on the disk lane, but not before the read that is planned at this place is due. */
    void whenDue(Place from, Runnable task) {
        Host.Lane lane = diskLane();
        long now = context.host().nanoTime();
        long pauseNanos = ahead.plannedAt(from).orElse(now) - now;
        if (lane != null && pauseNanos > 0) {
            lane.after(pauseNanos, task);
        } else if (lane != null) {
            lane.defer(task);
        }
    }

    private synchronized Host.@Nullable Lane diskLane() {
        if (diskLane == null && !isClosed) {
            diskLane = context.host().lane(context.name() + "-feed-disk");
        }
        return diskLane;
    }

    /** Returns the events for a page at this place, or null if the disk has failed. Disk lane. */
    @Nullable
    Rest takeOrRead(OlderEvents older, Place from, int pageBytes) {
        Rest rest = ahead.take(from);
        if (rest == null) {
            rest = read(older, from, pageBytes);
            ahead.forget(from);
        }
        return rest;
    }

    /** Prepares the page that begins at this place, from the rest of the last read or from a new read. */
    void prepareNext(Place next, Rest last, int pageBytes) {
        if (ahead.put(next, last, pageBytes)) {
            whenDue(next, () -> readAhead(next, pageBytes));
        }
    }

    private void readAhead(Place from, int pageBytes) {
        OlderEvents older = store.find(from, 0).older();
        if (older == null) {
            ahead.forget(from);
        } else if (ahead.plannedAt(from).isPresent()) {
            Rest rest = read(older, from, pageBytes);
            if (rest != null) {
                ahead.fill(from, rest);
            }
        }
    }

    private @Nullable Rest read(OlderEvents older, Place from, int pageBytes) {
        long dueNanos = ahead.plannedAt(from).orElseGet(context.host()::nanoTime);
        List<OlderEvents.Part> parts;
        try {
            parts = older.read(from, ahead.bytesToRead(from, pageBytes));
        } catch (IOError e) {
            fault.accept(e);
            return null;
        }
        long bytes = 0;
        for (OlderEvents.Part part : parts) {
            bytes += part.events().length();
        }
        return new Rest(parts, pace.nextReadAt(dueNanos, bytes));
    }

    /** Drops what was read ahead, because a snapshot has replaced the events. */
    void clear() {
        ahead.clear();
    }

    void close() {
        ahead.close();
        Host.Lane lane;
        synchronized (this) {
            isClosed = true;
            lane = diskLane;
        }
        if (lane != null) {
            lane.close();
        }
    }
}
