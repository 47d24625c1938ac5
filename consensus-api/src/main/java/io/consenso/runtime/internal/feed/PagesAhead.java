// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.spi.Host;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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

    // Guarded by this. The key is where the next page begins.
    private final Map<Place, Slot> slots = new HashMap<>();
    private boolean isSweeping;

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

    PagesAhead(Host host, Host.Lane lane) {
        this.host = host;
        this.lane = lane;
    }

    /**
     * Returns how much to read for a page. Without a free slot, that is half a page: the page then ends where a part
     * ends, and no part is read twice.
     */
    synchronized int bytesToRead(Place from, int pageBytes) {
        return slots.size() < READERS_MAX || slots.containsKey(from) ? READ_BYTES : pageBytes / 2;
    }

    /**
     * Keeps the parts that reach beyond the place at which the next page begins, if they fill half of it. Otherwise plans
     * a read, if there is room for its result.
     *
     * @return whether the caller must read, and call {@link #fill}
     */
    synchronized boolean put(Place next, Rest read, int pageBytes) {
        if (slots.size() >= READERS_MAX) {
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
        boolean isNew = slots.putIfAbsent(next, slot) == null;
        armSweep();
        return isNew && !isEnough;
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
            slots.remove(from);
        } else {
            slots.put(from, new Filled(read, host.nanoTime()));
        }
    }

    /** Removes and returns the events for a page that begins at this place, or returns null. */
    synchronized @Nullable Rest take(Place from) {
        if (slots.get(from) instanceof Filled filled) {
            slots.remove(from);
            return filled.rest();
        }
        return null;
    }

    /** Drops the plan of a read, because its reader has come first. */
    synchronized void forget(Place from) {
        slots.remove(from);
    }

    synchronized void clear() {
        slots.clear();
    }

    private void armSweep() {
        if (!isSweeping && !slots.isEmpty()) {
            isSweeping = true;
            lane.after(KEPT_NANOS, this::sweep);
        }
    }

    private synchronized void sweep() {
        long now = host.nanoTime();
        slots.values().removeIf(slot -> now - slot.sinceNanos() >= KEPT_NANOS);
        isSweeping = false;
        armSweep();
    }
}
