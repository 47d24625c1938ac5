// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.PeerId;
import io.consenso.runtime.proto.ClientResults;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The way by which the replies of applied entries leave a replica. It keeps their order. Apply lane only. */
public interface ReplyGate {
    /** Answers consecutive proposals of this replica, which the entry at this index has applied. */
    void toProposals(long index, long firstSequence, List<Reply> replies);

    /** Sends replies to a remote client. {@code results} has the other fields of the frame. */
    void toClient(PeerId client, List<Reply> replies, ClientResults.Builder results);

    /** Follows the end of an entry with commands or a seal, and the replies from a fetched snapshot. */
    default void entryEnded(long index) {}

    /** Call it before the proposals move to another session, which would apply unanswered ones again. */
    default void sessionEnds() {}

    /** Call it before a snapshot replaces the state. Its sessions then have the replies. */
    default void stateEnds() {}

    /** Returns the name of what has kept a reply here since this time, as a hold would have it. Any thread. */
    default Optional<String> holdSince(long nanos) {
        return Optional.empty();
    }

    /** Returns a gate that passes all replies at once. */
    static ReplyGate open(LocalRequests requests) {
        ProposalCompletions completions = requests.completions();
        RemoteSessions remote = requests.remote();
        AtomicLong repliedTo = requests.counts().repliedTo();
        return new ReplyGate() {
            @Override
            public void toProposals(long index, long firstSequence, List<Reply> replies) {
                repliedTo.setRelease(index);
                completions.answer(firstSequence, replies);
            }

            @Override
            public void toClient(PeerId client, List<Reply> replies, ClientResults.Builder results) {
                if (!replies.isEmpty()) {
                    repliedTo.setRelease(results.getIndex());
                }
                remote.sendResults(client, replies, results);
            }
        };
    }
}
