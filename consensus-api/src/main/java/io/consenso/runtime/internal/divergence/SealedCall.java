// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a seal says about one call of the state machine.
 *
 * @param kind one of the kinds of {@link SealWriter}
 * @param length that of the reply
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
