// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;
import java.util.Optional;

/**
 * A place in the change feed of a group, between two events. It is the same on all replicas. Store it together with what
 * you have made of the events before it: {@link #parse} reads what {@link #toString} returns.
 *
 * @param history the history in which the index counts, or empty if any history will do
 * @param index the log entry of the next event, or an earlier entry; from 1
 * @param ordinal how many events of that entry are before this place
 */
public record EventPosition(Optional<GroupIdentity> history, long index, int ordinal) {
    /** The place before the first event that the group has ever emitted. */
    public static final EventPosition FIRST = after(0);

    /** Throws {@link IllegalArgumentException} if a number is out of range. */
    public EventPosition {
        Objects.requireNonNull(history);
        if (index < 1 || ordinal < 0) {
            throw new IllegalArgumentException("not a position in a feed: entry " + index + ", event " + ordinal);
        }
    }

    /** Returns the place after the events of this log entry, for example that of a {@link StateView}. */
    public static EventPosition after(long index) {
        return new EventPosition(Optional.empty(), index + 1, 0);
    }

    /** Returns the place after the events up to this position of the log. */
    public static EventPosition after(GroupPosition position) {
        return position.index() == 0
                ? FIRST
                : new EventPosition(Optional.of(position.identity()), position.index() + 1, 0);
    }

    /** Returns the position with this text. Throws {@link IllegalArgumentException} if it is none. */
    public static EventPosition parse(String text) {
        String[] parts = text.strip().split("\\.", -1);
        String problem = "not a position of the form [GROUP-HISTORY-]INDEX.ORDINAL: " + ForeignText.quoted(text);
        if (parts.length != 2) {
            throw new IllegalArgumentException(problem);
        }
        try {
            int ordinal = Integer.parseInt(parts[1]);
            if (parts[0].indexOf('-') < 0) {
                return new EventPosition(Optional.empty(), Long.parseLong(parts[0]), ordinal);
            }
            GroupPosition entry = GroupPosition.parse(parts[0]);
            return new EventPosition(Optional.of(entry.identity()), entry.index(), ordinal);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    /** Returns a text of at most 64 letters, digits, hyphens and a dot. */
    @Override
    public String toString() {
        return history.map(identity -> identity + "-").orElse("") + index + "." + ordinal;
    }
}
