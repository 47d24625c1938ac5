// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;

/** Reads the fields of a seal, which a {@link SealWriter} has written. */
final class SealReader {
    private final Bytes seal;
    private int at;

    /** What a seal says about one entry: the digest after it, and its first {@linkplain SealedCall calls}. */
    record SealedEntry(long index, int digest, Bytes calls) {}

    SealReader(Bytes seal) {
        this.seal = seal;
    }

    boolean hasMore() {
        return at < seal.length();
    }

    /** Reads the head of a seal: the version of the application that its writer supports. Entries follow. */
    long build() throws MalformedFrameException {
        return varint();
    }

    SealedEntry entry() throws MalformedFrameException {
        return new SealedEntry(varint(), fixed(Integer.BYTES), bytes(fixed(Short.BYTES)));
    }

    /** Reads at most 63 bits. */
    long varint() throws MalformedFrameException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte next = seal.get(skip(1));
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedFrameException("a number of a seal is too long");
    }

    /** Reads a number of at most four bytes. */
    int fixed(int bytes) throws MalformedFrameException {
        int value = 0;
        for (int i = skip(bytes); i < at; i++) {
            value = value << Byte.SIZE | (seal.get(i) & 0xff);
        }
        return value;
    }

    Bytes bytes(long length) throws MalformedFrameException {
        int from = skip(length);
        return seal.slice(from, at);
    }

    private int skip(long bytes) throws MalformedFrameException {
        if (bytes > seal.length() - at) {
            throw new MalformedFrameException("a seal ends too early");
        }
        int from = at;
        at += (int) bytes;
        return from;
    }

    /**
     * What a seal says about one call of the state machine.
     *
     * @param kind one of the kinds of {@link SealWriter}
     * @param length the length of the reply
     * @param reply the reply, or its hash
     * @param effects the short hashes of the effects
     */
    record SealedCall(int kind, long length, Bytes reply, List<Short> effects) {
        static SealedCall read(SealReader reader) throws MalformedFrameException {
            long head = reader.varint();
            int kind = (int) head & SealWriter.KIND_MASK;
            long length = head >>> SealWriter.LENGTH_SHIFT;
            Bytes reply = reader.bytes(kind == SealWriter.HASHED ? Short.BYTES : length);
            List<Short> effects = new ArrayList<>();
            for (long left = (head & SealWriter.HAS_EFFECTS) == 0 ? 0 : reader.varint(); left > 0; left--) {
                effects.add((short) reader.fixed(Short.BYTES));
            }
            return new SealedCall(kind, length, reply, effects);
        }

        boolean hasReplyOf(CallOutcome call) {
            Reply own = call.reply();
            if (own == null || own.isRejection()) {
                return kind == (own == null ? SealWriter.NO_REPLY : SealWriter.REJECTED);
            } else if (kind == SealWriter.HASHED) {
                return length == own.bytes().length() && reply.asByteBuffer().getShort() == call.replyHash();
            }
            return kind == SealWriter.WHOLE && reply.equals(own.bytes());
        }

        boolean hasEffectsOf(CallOutcome call) {
            return effects.equals(
                    call.effects().stream().map(effect -> (short) effect.hash()).toList());
        }
    }
}
