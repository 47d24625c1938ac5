// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.internal.Varints;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Encodes seals. {@code docs/internals/wire-format.md} has their format. */
final class SealWriter {
    // The head of a call has the length of the reply, a bit for effects, and one of these kinds.
    static final int REJECTED = 0;
    static final int HASHED = 1;
    static final int WHOLE = 2;
    static final int NO_REPLY = 3;
    static final int KIND_MASK = 3;
    static final int HAS_EFFECTS = 4;
    static final int LENGTH_SHIFT = 3;

    /** A seal must fit into the room that frames keep for headers. */
    private static final int BYTES_MAX = 16 << 10;

    /** The first replies of each entry are written whole, up to this many bytes together. */
    private static final int WHOLE_BYTES_MAX = 64;

    /** No fixed part of an entry or a call is longer. */
    private static final int HEAD_BYTES_MAX = 16;

    private byte[] buffer = {};
    private int at;

    /** @param build the version of the application that this replica supports */
    void begin(int build) {
        at = 0;
        reserve(HEAD_BYTES_MAX);
        at = Varints.put(buffer, at, build);
    }

    /** Adds an entry, with as many of its calls as fit. Returns false if the seal is full. */
    boolean add(EntryOutcome entry, boolean showsReplies) {
        if (!reserve(HEAD_BYTES_MAX)) {
            return false;
        }
        at = Varints.put(buffer, at, entry.index());
        putShort(entry.digest() >>> Short.SIZE);
        putShort(entry.digest());
        int lengthAt = at;
        at += Short.BYTES;
        int wholeBytes = showsReplies ? WHOLE_BYTES_MAX : 0;
        List<CallOutcome> calls = entry.calls();
        for (int i = 0; i < calls.size(); i++) {
            CallOutcome call = calls.get(i);
            if (!reserve(HEAD_BYTES_MAX
                    + wholeBytes
                    + (long) Short.BYTES * call.effects().size())) {
                break;
            }
            wholeBytes -= add(call, wholeBytes);
        }
        int end = at;
        at = lengthAt;
        putShort(end - lengthAt - Short.BYTES);
        at = end;
        return true;
    }

    /** Returns how many bytes of the reply it has written whole. */
    private int add(CallOutcome call, int wholeBytesMax) {
        int length = Math.max(0, call.replyBytes());
        int kind = kindOf(call.replyBytes(), wholeBytesMax);
        List<Effect> effects = call.effects();
        at = Varints.put(buffer, at, (long) length << LENGTH_SHIFT | (effects.isEmpty() ? 0 : HAS_EFFECTS) | kind);
        if (kind == HASHED) {
            putShort(call.replyHash());
        } else if (length > 0) {
            Objects.requireNonNull(call.reply()).bytes().copyTo(buffer, at);
            at += length;
        }
        if (!effects.isEmpty()) {
            at = Varints.put(buffer, at, effects.size());
            for (int i = 0; i < effects.size(); i++) {
                putShort((short) effects.get(i).hash());
            }
        }
        return kind == WHOLE ? length : 0;
    }

    private static int kindOf(int replyBytes, int wholeBytesMax) {
        if (replyBytes < 0) {
            return replyBytes == CallOutcome.REJECTED ? REJECTED : NO_REPLY;
        }
        return replyBytes <= wholeBytesMax ? WHOLE : HASHED;
    }

    private void putShort(int value) {
        buffer[at++] = (byte) (value >>> Byte.SIZE);
        buffer[at++] = (byte) value;
    }

    private boolean reserve(long bytes) {
        if (at + bytes > BYTES_MAX) {
            return false;
        } else if (at + bytes > buffer.length) {
            buffer = Arrays.copyOf(buffer, (int) Math.min(BYTES_MAX, 2 * (at + bytes)));
        }
        return true;
    }

    Bytes end() {
        return Bytes.wrap(Arrays.copyOf(buffer, at));
    }

    /** Frees the memory of an idle group. */
    void release() {
        buffer = new byte[0];
    }
}
