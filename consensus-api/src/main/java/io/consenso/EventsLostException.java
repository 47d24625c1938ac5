// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Ends a subscription whose next events are no longer kept, or whose position {@linkplain #isOfAnotherHistory is of another
 * history}. Read the state again and continue after it, or accept the gap and continue at {@link #oldest}.
 */
public final class EventsLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String oldest;
    private final boolean isOfAnotherHistory;

    /** Creates the exception for a subscription at {@code wanted}. */
    public EventsLostException(EventPosition wanted, EventPosition oldest) {
        super(
                differInHistory(wanted, oldest)
                        ? "the position " + wanted + " is of another history, so the subscriber may have handled events"
                                + " that this group never had; the feed continues at " + oldest
                        : "the events from " + wanted + " are not kept; the feed begins at " + oldest);
        this.oldest = oldest.toString();
        isOfAnotherHistory = differInHistory(wanted, oldest);
    }

    private static boolean differInHistory(EventPosition one, EventPosition other) {
        return one.history()
                .flatMap(history -> other.history().filter(history::differsFrom))
                .isPresent();
    }

    /**
     * Returns whether the position is of a {@linkplain GroupIdentity history} that the group does not continue from there,
     * for example because it was restored from an earlier backup. The subscriber may then have handled events that the
     * group never had.
     */
    public boolean isOfAnotherHistory() {
        return isOfAnotherHistory;
    }

    /**
     * Returns the first position that the replica had. It moves on as the group emits further events. If the subscriber was
     * ahead of the backup from which the group is restored, returns the end of that backup, so that no event is repeated.
     */
    public EventPosition oldest() {
        return EventPosition.parse(oldest);
    }
}
