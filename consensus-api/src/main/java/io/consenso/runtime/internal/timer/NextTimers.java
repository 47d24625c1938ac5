// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.ReservedRows.Family;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the earliest timers of one kind that are on disk. Each log entry asks for the first timer, and a read of the
 * disk would have to skip the deleted rows of the timers that have fired. Apply lane only.
 */
final class NextTimers {
    private static final int READ_COUNT = 128;
    private static final long BYTES_MAX = 256 << 10;

    private final ReservedRows rows;
    private final Timer.Kind kind;
    private final TreeMap<TimerKey, Timer> timers = new TreeMap<>();
    private long bytes;

    /** This object has exactly the timers before this key, or all if it is null. */
    private @Nullable TimerKey bound;

    /** @param firstDue no timer on disk is due earlier; empty if there is none */
    NextTimers(ReservedRows rows, Timer.Kind kind, OptionalLong firstDue) {
        this.rows = rows;
        this.kind = kind;
        bound = firstDue.isPresent() ? new TimerKey(kind, firstDue.getAsLong(), 0) : null;
    }

    @Nullable
    Timer first() {
        if (timers.isEmpty() && bound != null) {
            read(bound);
        }
        return firstKnown();
    }

    /** Returns the first timer if that needs no read. */
    @Nullable
    Timer firstKnown() {
        return timers.isEmpty() ? null : timers.firstEntry().getValue();
    }

    /** Returns the timer after this key if that needs no read. */
    @Nullable
    Timer knownAfter(TimerKey key) {
        Map.Entry<TimerKey, Timer> next = timers.higherEntry(key);
        return next == null ? null : next.getValue();
    }

    private void read(TimerKey from) {
        byte[] end = new TimerKey(kind, Long.MAX_VALUE, Long.MAX_VALUE).encode();
        Iterator<Map.Entry<byte[], byte[]>> found =
                rows.scan(Family.TIMERS, from.encode(), end).iterator();
        while (found.hasNext()) {
            Map.Entry<byte[], byte[]> row = found.next();
            TimerKey key = TimerKey.decode(row.getKey());
            if (timers.size() == READ_COUNT || bytes >= BYTES_MAX / 2) {
                bound = key;
                return;
            }
            keep(key, key.with(row.getValue()));
        }
        bound = null;
    }

    private void keep(TimerKey key, Timer timer) {
        timers.put(key, timer);
        bytes += timer.size();
    }

    void added(TimerKey key, Timer timer) {
        if (bound == null || key.compareTo(bound) < 0) {
            keep(key, timer);
            while (bytes > BYTES_MAX && timers.size() > 1) {
                TimerKey last = timers.lastKey();
                removed(last);
                bound = last;
            }
        }
    }

    void removed(TimerKey key) {
        Timer timer = timers.remove(key);
        bytes -= timer == null ? 0 : timer.size();
    }
}
