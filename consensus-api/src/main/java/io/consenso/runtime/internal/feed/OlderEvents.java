// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import java.util.List;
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

    /**
     * Returns consecutive events that begin at this place or earlier, and reach beyond it; about this size, if there are so
     * many. Returns none if they are gone, or are being replaced. Waits for the disk.
     */
    List<Part> read(Place from, int bytes);
}
