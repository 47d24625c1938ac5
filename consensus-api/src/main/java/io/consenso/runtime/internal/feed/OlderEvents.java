// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The events that directly precede the {@link KeptEvents}. The apply lane appends, and any thread reads. */
interface OlderEvents {
    /** Consecutive events, and the place after the last one. */
    record Part(Bytes events, Place end) {}

    /** Adds the events that leave the heap next. */
    void append(EventBlock block);

    /** Returns the first place after which no event is missing, or null if there are none. Never waits for the disk. */
    @Nullable
    Place keptFrom();

    /** Returns the log time of the first event, or {@link Long#MAX_VALUE}. */
    long oldestMillis();

    /**
     * Drops the first events that are older than this log time, as far as they are stored apart from later ones. Returns the
     * time that {@code keptMillis} must pass before a further call drops more, or {@link Long#MAX_VALUE} without events. A
     * result below {@code keptMillis} means that {@code mayGo} holds the first events back.
     *
     * @param isExact false if old events may stay a little longer, so that they can go in large parts
     * @param mayGo tests the end of the events to drop, and the size of the later ones
     */
    long dropBefore(long keptMillis, boolean isExact, BiPredicate<Place, Long> mayGo);

    /**
     * Returns consecutive events that begin at this place or earlier, and reach beyond it; about this size, if there are so
     * many. Returns none if they are gone, or are being replaced. Waits for the disk.
     */
    List<Part> read(Place from, int bytes);
}
