// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.finality;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.core.request.ReplyGate;
import io.consenso.runtime.internal.divergence.DifferenceText;
import io.consenso.runtime.proto.ClientResults;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes replies at once, and remembers the last ones for {@link OverruledReplies}. It does no work per command. */
final class GivenReplies implements ReplyGate {
    static final int KEPT_MAX = 256;
    private static final int REPLY_BYTES_MAX = 128;

    private final ReplyGate out;
    private final OutcomeConfirmations confirmations;

    // Guarded by this.
    private final ArrayDeque<Given> recent = new ArrayDeque<>(0);
    private long forgottenTo;

    /** The replies of one entry to one caller. The client is null if it is local, and the first reply if it is long. */
    private record Given(
            long index,
            @Nullable PeerId client,
            int count,
            @Nullable Reply first) {
        String describe() {
            String text = "entry " + index + ": " + (count == 1 ? "1 reply" : count + " replies") + " to "
                    + (client == null ? "a local caller" : "the client " + client);
            return first == null
                    ? text
                    : text
                            + (count == 1 ? ": " : ", the first: ")
                            + (first.isRejection() ? "a rejection" : DifferenceText.show(first.bytes()));
        }
    }

    GivenReplies(ReplyGate out, OutcomeConfirmations confirmations) {
        this.out = out;
        this.confirmations = confirmations;
    }

    @Override
    public void toProposals(long index, long firstSequence, List<Reply> replies) {
        remember(index, null, replies);
        out.toProposals(index, firstSequence, replies);
    }

    @Override
    public void toClient(PeerId client, List<Reply> replies, ClientResults.Builder results) {
        remember(results.getIndex(), client, replies);
        out.toClient(client, replies, results);
    }

    @Override
    public void entryEnded(long index) {
        confirmations.entryEnded();
    }

    private synchronized void remember(long index, @Nullable PeerId client, List<Reply> replies) {
        if (replies.isEmpty()) {
            return;
        } else if (recent.size() == KEPT_MAX) {
            forgottenTo = recent.remove().index();
        }
        Reply first = replies.get(0);
        recent.add(new Given(index, client, replies.size(), first.bytes().length() <= REPLY_BYTES_MAX ? first : null));
    }

    /** Describes the replies from this entry on, and forgets all. Any thread. */
    synchronized List<String> takeFrom(long index) {
        List<String> lines = new ArrayList<>();
        if (forgottenTo >= index) {
            lines.add("entries " + index + " to " + forgottenTo + ": replies that are no longer known");
        }
        recent.stream().filter(given -> given.index() >= index).forEach(given -> lines.add(given.describe()));
        recent.clear();
        forgottenTo = 0;
        return lines;
    }
}
