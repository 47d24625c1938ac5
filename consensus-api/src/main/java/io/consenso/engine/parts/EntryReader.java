// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.spi.Entry;

/**
 * Creates log entries from the values in a message header and the payloads that follow the header. The payloads are
 * slices and are not copied. Throws {@link IllegalArgumentException} if the data is invalid.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class EntryReader {
    private final Bytes payloads;
    private int start;

    /** Creates a reader for the payloads of one frame. */
    public EntryReader(Bytes payloads) {
        this.payloads = payloads;
    }

    /** Returns the number of an entry kind in a header. */
    public static int number(Entry.Kind kind) {
        return switch (kind) {
            case NOOP -> 0;
            case COMMANDS -> 1;
            case MEMBERSHIP -> 2;
            case OMITTED -> 3;
        };
    }

    private static Entry.Kind kind(int number) {
        return switch (number) {
            case 0 -> Entry.Kind.NOOP;
            case 1 -> Entry.Kind.COMMANDS;
            case 2 -> Entry.Kind.MEMBERSHIP;
            case 3 -> Entry.Kind.OMITTED;
            default -> throw new IllegalArgumentException("unknown entry kind: " + number);
        };
    }

    /**
     * Returns the next entry. Its payload is the next {@code payloadLength} bytes.
     *
     * @param kind the number from {@link #number}
     * @param payloadLength in bytes; a negative value, which is an unsigned value above the {@code int} range, is
     *     rejected
     */
    public Entry next(long index, long epoch, int kind, int payloadLength) {
        if (payloadLength < 0 || payloadLength > payloads.length() - start) {
            throw new IllegalArgumentException("a payload is longer than the frame");
        }
        Bytes payload = payloads.slice(start, start + payloadLength);
        start += payloadLength;
        return new Entry(index, epoch, kind(kind), payload);
    }

    /** Checks that no bytes are left after the last entry. */
    public void end() {
        if (start != payloads.length()) {
            throw new IllegalArgumentException("unexpected bytes after the last payload");
        }
    }
}
