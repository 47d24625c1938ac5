// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;

/** Reads the fields of a seal, which a {@link SealWriter} has written. */
final class SealReader {
    private final Bytes seal;
    private final LengthPrefixed in;

    /** What a seal says about one entry: the digest after it, and its first {@linkplain SealedCall calls}. */
    record SealedEntry(long index, int digest, Bytes calls) {}

    SealReader(Bytes seal) {
        this.seal = seal;
        in = new LengthPrefixed(seal, "a seal is invalid, because ");
    }

    boolean hasMore() {
        return in.hasNext();
    }

    /** Reads the head of a seal: the version of the application that its writer supports. Entries follow. */
    long build() throws MalformedFrameException {
        return in.number();
    }

    SealedEntry entry() throws MalformedFrameException {
        return new SealedEntry(in.number(), fixed(Integer.BYTES), in.take(fixed(Short.BYTES)));
    }

    /** Reads a number of at most four bytes. */
    int fixed(int bytes) throws MalformedFrameException {
        int value = 0;
        for (int i = in.skip(bytes); i < in.position(); i++) {
            value = value << Byte.SIZE | (seal.get(i) & 0xff);
        }
        return value;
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
            long head = reader.in.number();
            int kind = (int) head & SealWriter.KIND_MASK;
            long length = head >>> SealWriter.LENGTH_SHIFT;
            Bytes reply = reader.in.take(kind == SealWriter.HASHED ? Short.BYTES : length);
            List<Short> effects = new ArrayList<>();
            for (long left = (head & SealWriter.HAS_EFFECTS) == 0 ? 0 : reader.in.number(); left > 0; left--) {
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
