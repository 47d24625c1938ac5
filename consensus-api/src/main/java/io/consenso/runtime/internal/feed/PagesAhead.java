// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.spi.Host;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what was read from disk beyond a page, until its reader asks for the next one. Each read searches many files, so
 * it must be larger than the page that a blocked subscriber may hold. Only a few readers profit at a time. Thread-safe.
 */
final class PagesAhead {
    private static final int READERS_MAX = 4;

    /** The size of a read. Its last part may exceed this size, and the result still fits the largest page. */
    private static final int READ_BYTES = 960 << 10;

    private static final long KEPT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final Host.Lane lane;

    /** Shared by the feeds of the node. Each slot holds one. */
    private final Semaphore permits;

    // Guarded by this. The key is where the next page begins.
    private final Map<Place, Slot> slots = new HashMap<>();
    private boolean isSweeping;
    private boolean isClosed;

    /**
     * What a reader has not got yet of its last read.
     *
     * @param nextReadNanos when its next read is due
     */
    record Rest(List<OlderEvents.Part> parts, long nextReadNanos) {}

    private sealed interface Slot {
        long sinceNanos();
    }

    private record Planned(long dueNanos, long sinceNanos) implements Slot {}

    private record Filled(Rest rest, long sinceNanos) implements Slot {}

    PagesAhead(Host host, Host.Lane lane, Semaphore permits) {
        this.permits = permits;
        this.host = host;
        this.lane = lane;
    }

    /**
     * Returns how much to read for a page, and takes a slot until {@link #fill} or {@link #forget}. Without a free
     * slot, that is half a page: the page then ends where a part ends, and no part is read twice.
     */
    synchronized int bytesToRead(Place from, int pageBytes) {
        if (!slots.containsKey(from) && tryOpenSlot()) {
            // The read needs its memory now.
            slots.put(from, new Planned(host.nanoTime(), host.nanoTime()));
            armSweep();
        }
        return slots.containsKey(from) ? READ_BYTES : pageBytes / 2;
    }

    private boolean tryOpenSlot() {
        return !isClosed && slots.size() < READERS_MAX && permits.tryAcquire();
    }

    /**
     * Keeps the parts that reach beyond the place at which the next page begins, if they fill half of it. Otherwise plans
     * a read, if there is room for its result.
     *
     * @return whether the caller must read, and call {@link #fill}
     */
    synchronized boolean put(Place next, Rest read, int pageBytes) {
        if (slots.containsKey(next) || !tryOpenSlot()) {
            return false;
        }
        List<OlderEvents.Part> parts = read.parts();
        int first = parts.size();
        long bytes = 0;
        while (first > 0 && next.isBefore(parts.get(first - 1).end())) {
            bytes += parts.get(--first).events().length();
        }
        boolean isEnough = bytes > pageBytes / 2;
        long now = host.nanoTime();
        Slot slot = isEnough
                ? new Filled(new Rest(List.copyOf(parts.subList(first, parts.size())), read.nextReadNanos()), now)
                : new Planned(read.nextReadNanos(), now);
        slots.put(next, slot);
        armSweep();
        return !isEnough;
    }

    /** Returns when the read that is planned at this place is due. */
    synchronized OptionalLong plannedAt(Place from) {
        return slots.get(from) instanceof Planned planned ? OptionalLong.of(planned.dueNanos()) : OptionalLong.empty();
    }

    /** Keeps the result of a read, if that is still planned. */
    synchronized void fill(Place from, Rest read) {
        if (!(slots.get(from) instanceof Planned)) {
            return;
        }
        if (read.parts().isEmpty()) {
            forget(from);
        } else {
            slots.put(from, new Filled(read, host.nanoTime()));
        }
    }

    /** Removes and returns the events for a page that begins at this place, or returns null. */
    synchronized @Nullable Rest take(Place from) {
        if (slots.get(from) instanceof Filled filled) {
            forget(from);
            return filled.rest();
        }
        return null;
    }

    /** Drops the plan of a read, because its reader has come first. */
    synchronized void forget(Place from) {
        if (slots.remove(from) != null) {
            permits.release();
        }
    }

    synchronized void clear() {
        permits.release(slots.size());
        slots.clear();
    }

    synchronized void close() {
        isClosed = true;
        clear();
    }

    private void armSweep() {
        if (!isSweeping && !slots.isEmpty()) {
            isSweeping = true;
            lane.after(KEPT_NANOS, this::sweep);
        }
    }

    private synchronized void sweep() {
        long now = host.nanoTime();
        int before = slots.size();
        slots.values().removeIf(slot -> now - slot.sinceNanos() >= KEPT_NANOS);
        permits.release(before - slots.size());
        isSweeping = false;
        armSweep();
    }
}
