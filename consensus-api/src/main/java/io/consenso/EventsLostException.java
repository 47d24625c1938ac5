// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Ends a subscription whose next events are no longer kept, or whose position is of another {@linkplain GroupIdentity
 * history}. Read the state again and continue after it, or accept the gap and continue at {@link #oldest}.
 */
public final class EventsLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String oldest;

    /** Creates the exception for a subscription at {@code wanted}. */
    public EventsLostException(EventPosition wanted, EventPosition oldest) {
        super("the events from " + wanted + " are not kept; the feed begins at " + oldest);
        this.oldest = oldest.toString();
    }

    /** Returns the first position that the replica had. It moves on as the group emits further events. */
    public EventPosition oldest() {
        return EventPosition.parse(oldest);
    }
}
