// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.runtime.internal.request.Proposals;
import io.consenso.runtime.internal.request.Reply;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Passes the outcomes of one entry to the proposals of this replica, in order. They wait for the end of the entry,
 * unless they are large. Callbacks run on the apply lane, so a slow one delays the next replies instead of piling them
 * up. Apply lane only.
 */
final class OwnReplies {
    private final Proposals proposals;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long bytes;

    OwnReplies(Proposals proposals) {
        this.proposals = proposals;
    }

    /** Adds the replies to consecutive commands. The size is the sum of {@link Reply#heapBytes}. */
    void add(long firstSequence, List<Reply> replies, long size) {
        waiting.add(() -> proposals.answer(firstSequence, replies));
        bytes += size;
    }

    /** Adds an action that runs after the replies so far. */
    void then(Runnable action) {
        waiting.add(action);
    }

    boolean isFull() {
        return bytes >= Reply.HELD_BYTES_MAX;
    }

    /** Completes the futures. The status must show the entry, because their callbacks may read it. */
    void deliver() {
        bytes = 0;
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            next.run();
        }
    }
}
