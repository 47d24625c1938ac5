// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.spi.Host;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps what was read from disk beyond a page, until its reader asks for the next one. Each read searches many files, so
 * it must be larger than the page that a blocked subscriber may hold. Only a few readers profit at a time. Thread-safe.
 */
final class PagesAhead {
    private static final int READERS_MAX = 4;
    private static final int READ_BYTES = 1 << 20;
    private static final long KEPT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final Host.Lane lane;

    // Guarded by this.
    private final Map<Place, Rest> rests = new HashMap<>();
    private boolean isSweeping;

    private record Rest(List<OlderEvents.Part> parts, long sinceNanos) {}

    PagesAhead(Host host, Host.Lane lane) {
        this.host = host;
        this.lane = lane;
    }

    /** Returns how much to read for a page. Half of it lets the page end with a part, which is then not read again. */
    synchronized int bytesToRead(int pageBytes) {
        return rests.size() < READERS_MAX ? Math.max(READ_BYTES, pageBytes) : pageBytes / 2;
    }

    /** Keeps the parts that reach beyond the place at which the next page begins, if they fill half of it. */
    synchronized void put(Place next, List<OlderEvents.Part> parts, int pageBytes) {
        List<OlderEvents.Part> rest =
                parts.stream().filter(part -> next.isBefore(part.end())).toList();
        long bytes = rest.stream().mapToLong(part -> part.events().length()).sum();
        if (bytes > pageBytes / 2 && rests.size() < READERS_MAX) {
            rests.put(next, new Rest(rest, host.nanoTime()));
            armSweep();
        }
    }

    /** Removes and returns the events for a page that begins at this place, if there are any. */
    synchronized List<OlderEvents.Part> take(Place from) {
        Rest rest = rests.remove(from);
        return rest == null ? List.of() : rest.parts();
    }

    synchronized void clear() {
        rests.clear();
    }

    private void armSweep() {
        if (!isSweeping && !rests.isEmpty()) {
            isSweeping = true;
            lane.after(KEPT_NANOS, this::sweep);
        }
    }

    private synchronized void sweep() {
        long now = host.nanoTime();
        rests.values().removeIf(rest -> now - rest.sinceNanos() >= KEPT_NANOS);
        isSweeping = false;
        armSweep();
    }
}
