// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The rows in {@link StateDatabase#OWN_FAMILY} that a reader needs to understand tables and indexes. */
public final class OwnRows {
    /** Precedes the name of a table in the key of its layout; see {@code KeyMarks}. */
    public static final String KEY_MARK = "k";

    /** The layout of rows from a stream. Only their first and their last key can be checked. */
    public static final String UNKNOWN_LAYOUT = "?";

    /** Precedes the name of an index in the key of its definition; see {@code IndexMarks}. */
    public static final String INDEX_MARK = "i";

    /** Precedes the definition of an index that is no longer complete. */
    public static final String REVOKED = "revoked ";

    private OwnRows() {}

    /** Returns the key of the sweep of an index; see {@code StaleEntries}. */
    public static byte[] sweepKey(String index) {
        return Bytes.ofUtf8("s" + index).toArray();
    }

    public static byte[] notePrefix(String index) {
        return KeyRange.successor(sweepKey(index));
    }

    public static byte[] noteKey(String index, byte[] key) {
        return new Fields().raw(notePrefix(index)).raw(key).toArray();
    }

    /** Returns the note of a row that has this entry in an index, or none. */
    public static byte[] noteOf(byte @Nullable [] entry) {
        return entry == null ? new byte[0] : new Fields().bytes(entry).toArray();
    }

    /** Returns whether an entry belongs to an existing row with this note, if it has one. */
    public static boolean isCurrent(byte[] entry, byte @Nullable [] note) {
        return note == null || Arrays.equals(note, noteOf(entry));
    }
}
