// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.Varints;
import io.consenso.spi.MalformedFrameException;

/** Reads events in the form in which they are kept, stored and sent: varint index, ordinal and length, then the bytes. */
final class EventReader {
    private final Bytes events;
    private final LengthPrefixed in;
    private long index;
    private int ordinal;
    private int valueAt;

    EventReader(Bytes events) {
        this.events = events;
        in = new LengthPrefixed(events);
    }

    static int encodedLength(long index, int ordinal, Bytes event) {
        return Varints.size(index) + Varints.size(ordinal) + Varints.size(event.length()) + event.length();
    }

    /** Writes an event at this position, and returns the position after it. */
    static int put(byte[] target, int position, long index, int ordinal, Bytes event) {
        int at =
                Varints.put(target, Varints.put(target, Varints.put(target, position, index), ordinal), event.length());
        event.copyTo(target, at);
        return at + event.length();
    }

    boolean hasNext() {
        return in.hasNext();
    }

    /** Moves to the next event. Throws {@link IllegalArgumentException} if it is invalid. */
    void next() {
        try {
            index = in.number();
            long number = in.number();
            if (number >= Integer.MAX_VALUE) {
                throw new IllegalArgumentException("an event has an invalid number");
            }
            ordinal = (int) number;
            valueAt = in.skip(in.number());
        } catch (MalformedFrameException e) {
            throw new IllegalArgumentException("an event is invalid, because " + e.getMessage(), e);
        }
    }

    /** Returns the position of the bytes after the current event. */
    int end() {
        return in.position();
    }

    long index() {
        return index;
    }

    boolean isBefore(Place place) {
        return index < place.index() || (index == place.index() && ordinal < place.ordinal());
    }

    /** Returns the place after the current event. */
    Place after() {
        return new Place(index, ordinal + 1);
    }

    Bytes value() {
        return events.slice(valueAt, end());
    }
}
