// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Something that a call leaves behind, besides its reply.
 *
 * @param place a hash of what the effect changes; it replaces earlier effects of the call with this place
 * @param hash a hash of the place and the value
 * @param name that of the table or the timer
 * @param key that of the row, the time of the timer, or the length of the lease
 * @param value null if the row or the timer is removed
 */
record Effect(
        Kind kind,
        long place,
        long hash,
        String name,
        Bytes key,
        @Nullable Bytes value) {
    private static final int OVERHEAD_BYTES = 96;

    enum Kind {
        EVENT,
        TIMER,
        LEASE,
        ROW,
        CHANGES
    }

    static Effect event(int number, Bytes event) {
        return of(Kind.EVENT, Hashes.add(1, number), "", Bytes.EMPTY, event);
    }

    static Effect timer(String name, long atMillis, @Nullable Bytes command) {
        return of(Kind.TIMER, Hashes.add(2, Bytes.ofUtf8(name)), name, Bytes.ofLong(atMillis), command);
    }

    /** Has the place of a timer with the same name, but another hash. */
    static Effect lease(String name, long leaseMillis, Bytes command) {
        Effect timer = timer(name, leaseMillis, command);
        return new Effect(Kind.LEASE, timer.place(), Hashes.add(timer.hash(), 5), name, timer.key(), command);
    }

    static Effect row(String table, Bytes key, @Nullable Bytes value) {
        long place = Hashes.add(Hashes.add(3, table.hashCode()), key);
        return new Effect(Kind.ROW, place, value == null ? ~place : Hashes.add(place, value), table, key, value);
    }

    /** Returns one effect for all values that a call has passed to {@code Effects.digest}. */
    static Effect changes(long sum) {
        return of(Kind.CHANGES, 4, "", Bytes.EMPTY, Bytes.ofLong(sum));
    }

    private static Effect of(Kind kind, long place, String name, Bytes key, @Nullable Bytes value) {
        long hash = value == null ? ~place : Hashes.add(Hashes.add(place, key), value);
        return new Effect(kind, place, hash, name, key, value);
    }

    long heapBytes() {
        return (long) OVERHEAD_BYTES + key.length() + (value == null ? 0 : value.length());
    }
}
