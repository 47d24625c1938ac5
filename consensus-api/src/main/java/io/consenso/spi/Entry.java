// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import java.util.List;
import java.util.RandomAccess;

/**
 * An entry of the replicated log. The payload of a {@link Kind#COMMANDS} entry is a batch of commands that only the
 * runtime decodes. Engines and storages must not interpret it.
 *
 * @param index the position in the log, counted from 1
 * @param epoch the leadership in which the entry was written: Raft's term or Paxos's ballot, at least 1
 * @param kind determines which component decodes the payload
 * @param payload empty for {@link Kind#NOOP}
 */
public record Entry(long index, long epoch, Kind kind, Bytes payload) {
    /** Throws {@link IllegalArgumentException} if the index or the epoch is less than 1. */
    public Entry {
        if (index < 1 || epoch < 1) {
            throw new IllegalArgumentException("index and epoch must be at least 1: " + index + ", " + epoch);
        }
    }

    /** The type of an entry's payload. The ordinals are part of the stored format: add new kinds only at the end. */
    public enum Kind {
        /** No payload. The entry only occupies its index. */
        NOOP,
        /** A batch of commands for the state machine, decoded by the runtime. */
        COMMANDS,
        /** The membership of the group, decoded by the engine. */
        MEMBERSHIP,
        /** No payload: a {@link #COMMANDS} entry as a witness stores it. */
        OMITTED
    }

    /** Returns the entry as a witness stores it: without commands. */
    public Entry forWitness() {
        return kind == Kind.COMMANDS ? new Entry(index, epoch, Kind.OMITTED, Bytes.EMPTY) : this;
    }

    /**
     * Returns the size of the entry in bytes, for limits on memory and message sizes: the payload plus a fixed estimate
     * for the other fields.
     */
    public int size() {
        return payload.length() + 32;
    }

    /** Returns the sum of the {@linkplain #size() sizes} of the entries. */
    public static long sizeOf(List<Entry> entries) {
        long bytes = 0;
        if (entries instanceof RandomAccess) {
            // An iterator would be allocated, because the lists are of many classes.
            for (int i = 0; i < entries.size(); i++) {
                bytes += entries.get(i).size();
            }
        } else {
            for (Entry entry : entries) {
                bytes += entry.size();
            }
        }
        return bytes;
    }
}
