// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.internal.Varints;

/** Reads events in the form in which they are kept, stored and sent: varint index, ordinal and length, then the bytes. */
final class EventReader {
    private final Bytes events;
    private int position;
    private long index;
    private int ordinal;
    private int valueAt;

    EventReader(Bytes events) {
        this.events = events;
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
        return position < events.length();
    }

    /** Moves to the next event. Throws {@link IllegalArgumentException} if it is invalid. */
    void next() {
        index = varint(Long.MAX_VALUE);
        ordinal = (int) varint(Integer.MAX_VALUE - 1);
        long length = varint(Integer.MAX_VALUE);
        if (length > events.length() - position) {
            throw new IllegalArgumentException("an event is longer than the remaining bytes");
        }
        valueAt = position;
        position += (int) length;
    }

    /** Returns the position of the bytes after the current event. */
    int end() {
        return position;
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
        return events.slice(valueAt, position);
    }

    private long varint(long max) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1 && hasNext(); shift += 7) {
            byte next = events.get(position++);
            value |= (next & 0x7fL) << shift;
            if (next >= 0 && value <= max) {
                return value;
            } else if (next >= 0) {
                break;
            }
        }
        throw new IllegalArgumentException("an event has an invalid number");
    }
}
