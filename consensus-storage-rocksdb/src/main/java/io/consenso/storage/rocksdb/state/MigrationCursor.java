// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** How far a migration has come. It is equal on all replicas. */
final class MigrationCursor {
    /** The pass that reads its source now. */
    int pass;

    /** The lowest key that this pass has not read. */
    byte[] next = new byte[0];

    /** An estimate of the rows that no pass has read. */
    long unread;

    /** How many keys and ranges are queued, because commands have changed them after their conversion. */
    long dirty;

    /** The lowest number in that queue, and the number for the next key. */
    long head;

    long tail;

    boolean hasRead(int ofPass, byte[] key) {
        return ofPass < pass || (ofPass == pass && Arrays.compareUnsigned(key, next) < 0);
    }

    void afterRow(byte[] key) {
        next = Arrays.copyOf(key, key.length + 1);
        addUnread(-1);
    }

    void afterPass() {
        pass++;
        next = new byte[0];
    }

    void addUnread(int rows) {
        unread = Math.max(0, unread + rows);
    }

    byte[] encode() {
        return new Fields()
                .number(pass)
                .bytes(next)
                .number(unread)
                .number(dirty)
                .number(head)
                .number(tail)
                .toArray();
    }

    static MigrationCursor decode(byte[] stored) {
        ByteBuffer in = ByteBuffer.wrap(stored);
        var cursor = new MigrationCursor();
        cursor.pass = Fields.readInt(in);
        cursor.next = Fields.readBytes(in);
        cursor.unread = Fields.readNumber(in);
        cursor.dirty = Fields.readNumber(in);
        cursor.head = Fields.readNumber(in);
        cursor.tail = Fields.readNumber(in);
        return cursor;
    }
}
