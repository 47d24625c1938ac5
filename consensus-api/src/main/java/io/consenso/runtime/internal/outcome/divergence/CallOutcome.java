// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one call of the state machine has caused on this replica. It is kept until a seal confirms it.
 *
 * @param subject the command, or the name of a method that has no reply
 * @param replyBytes the length of the reply: {@link #REJECTED} or {@link #NO_REPLY} if there is none. A seal seldom needs
 *     more of it, and the reply has left the cache of the processor by then
 * @param replyHash 0 for a rejection, and without a reply
 * @param effects the last one for each place, in the order of the places
 */
record CallOutcome(Bytes subject, @Nullable Reply reply, int replyBytes, short replyHash, List<Effect> effects) {
    static final int REJECTED = -1;
    static final int NO_REPLY = -2;

    static CallOutcome of(Bytes subject, @Nullable Reply reply, short replyHash, List<Effect> effects) {
        int bytes = reply == null
                ? NO_REPLY
                : reply.isRejection() ? REJECTED : reply.bytes().length();
        return new CallOutcome(subject, reply, bytes, replyHash, effects);
    }
}
