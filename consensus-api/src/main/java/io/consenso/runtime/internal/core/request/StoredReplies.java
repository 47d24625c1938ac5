// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.internal.Varints;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The queue of the replies of one session. Every replica stores every reply and seldom reads one, so they are copied into
 * shared arrays and need no objects. A slice would also keep a whole entry or value in memory. Apply lane only.
 *
 * <p>Each reply follows a varint with its length, a bit for a rejection, and a bit that is always set. A zero therefore
 * ends an array. Written bytes never change.
 */
final class StoredReplies {
    /** A longer reply has its own array. Larger arrays would waste more than {@link Reply#heapBytes} allows for. */
    private static final int SHARED_BYTES_MAX = 512;

    private static final int IS_PRESENT = 1;
    private static final int IS_REJECTION = 2;
    private static final int LENGTH_SHIFT = 2;
    private static final byte[] NONE = {};

    private final ArrayDeque<byte[]> arrays = new ArrayDeque<>(1);
    private byte[] last = NONE;
    private int readAt;
    private int writeAt;
    private int size;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    void add(Reply reply) {
        Bytes bytes = reply.bytes();
        long head = (long) bytes.length() << LENGTH_SHIFT | (reply.isRejection() ? IS_REJECTION : 0) | IS_PRESENT;
        int needed = Varints.size(head) + bytes.length();
        if (needed > last.length - writeAt) {
            last = new byte[Math.max(needed, 2 * Math.min(writeAt, SHARED_BYTES_MAX / 2))];
            writeAt = 0;
            arrays.add(last);
        }
        bytes.copyTo(last, Varints.put(last, writeAt, head));
        writeAt += needed;
        size++;
    }

    /** Removes the oldest reply, and returns its {@link Reply#heapBytes}. */
    long removeFirst() {
        byte[] first = arrays.element();
        long head = headAt(first, readAt);
        readAt += Varints.size(head) + lengthOf(head);
        size--;
        if (isEnd(first, readAt)) {
            arrays.remove();
            readAt = 0;
        }
        if (size == 0) {
            last = NONE;
            writeAt = 0;
        }
        return Reply.heapBytes(lengthOf(head));
    }

    /** Returns the replies, the oldest first. */
    List<Reply> toList() {
        List<Reply> replies = new ArrayList<>(size);
        int at = readAt;
        for (byte[] array : arrays) {
            while (!isEnd(array, at)) {
                long head = headAt(array, at);
                at += Varints.size(head);
                replies.add(new Reply(Bytes.wrap(array, at, lengthOf(head)), (head & IS_REJECTION) != 0));
                at += lengthOf(head);
            }
            at = 0;
        }
        return replies;
    }

    private static boolean isEnd(byte[] array, int at) {
        return at == array.length || array[at] == 0;
    }

    private static int lengthOf(long head) {
        return (int) (head >>> LENGTH_SHIFT);
    }

    private static long headAt(byte[] array, int position) {
        long head = 0;
        for (int at = position, shift = 0; ; at++, shift += 7) {
            head |= (array[at] & 0x7fL) << shift;
            if (array[at] >= 0) {
                return head;
            }
        }
    }
}
