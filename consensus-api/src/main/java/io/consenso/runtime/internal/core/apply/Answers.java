// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.OwnSession;
import io.consenso.runtime.internal.core.request.ProposalSender;
import io.consenso.runtime.internal.core.request.RemoteSessions;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.core.request.ReplyGate;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Passes the replies of the applied commands to the callers that wait here, in order. Those to this replica's proposals
 * wait for the end of the entry, unless they are large. Callbacks run on the apply lane, so a slow one delays the next
 * replies instead of piling them up. Apply lane only, except {@link #isAhead}.
 *
 * <p>A replica delivers its waiting replies as soon as they take 1 MiB, so a callback may run before the last command
 * of its log entry is applied. If the queue to a remote client is full, the replica drops the reply, and sends it later
 * if it is still stored.
 */
final class Answers {
    private final LocalRequests requests;
    private final ProposalSender sender;
    private final OwnSession own;
    private final RemoteSessions remote;
    private final LongAdder rejections;
    private ReplyGate gate;
    private final Runnable wake;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private volatile boolean isAhead;

    Answers(LocalRequests requests) {
        this.requests = requests;
        sender = requests.sender();
        own = requests.session();
        remote = requests.remote();
        rejections = requests.counts().rejections();
        gate = ReplyGate.open(requests);
        wake = requests::wakeLoop;
    }

    void replyThrough(ReplyGate other) {
        gate = other;
    }

    ReplyGate gate() {
        return gate;
    }

    /** Returns whether a caller waits here for the replies of this block. */
    boolean isAwaited(CommandBlock block) {
        return block.open().isEmpty() && (block.session() == own.id() || remote.hasOwner(block.session()));
    }

    OfBlock ofBlock(Entry entry, CommandBlock block, Sessions.Session session, boolean mine, Consumer<Entry> announce) {
        return new OfBlock(entry, block, session, mine, announce);
    }

    private void addOwn(long index, long firstSequence, List<Reply> replies, long bytes) {
        waiting.add(() -> {
            requests.timeApplied(firstSequence);
            gate.toProposals(index, firstSequence, replies);
        });
        waitingBytes += bytes;
    }

    /** Passes the rest of an entry's replies. The status must show the entry, because their callbacks may read it. */
    void endEntry(long index) {
        if (isAhead) {
            isAhead = false;
        }
        deliver();
        gate.entryEnded(index);
    }

    /** Returns whether large replies have made the status show an entry whose outcome is not complete. Any thread. */
    boolean isAhead() {
        return isAhead;
    }

    /** Call it before a snapshot replaces the state. */
    void stateEnds() {
        gate.stateEnds();
    }

    private void deliver() {
        waitingBytes = 0;
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            next.run();
        }
    }

    /** Passes the replies of a block to its owner in parts of a limited size. */
    final class OfBlock {
        private final Entry entry;
        private final CommandBlock block;
        private final Sessions.Session session;
        private final boolean mine;
        private final Consumer<Entry> announce;
        private List<Reply> part = new ArrayList<>(1);
        private long partBytes;
        private boolean hasPassed;

        private OfBlock(
                Entry entry, CommandBlock block, Sessions.Session session, boolean mine, Consumer<Entry> announce) {
            this.entry = entry;
            this.block = block;
            this.session = session;
            this.mine = mine;
            this.announce = announce;
        }

        /** Adds the reply to the last command of the session. */
        void add(Reply reply) {
            if (reply.isRejection()) {
                rejections.increment();
            }
            part.add(reply);
            partBytes += reply.heapBytes();
            if (partBytes >= Reply.HELD_BYTES_MAX) {
                pass(false);
            }
        }

        /** Passes the rest. After a gap, the owner must send its commands again. */
        void finish(boolean isGap) {
            if (!part.isEmpty() || !hasPassed) {
                pass(isGap);
            }
            if (mine && isGap) {
                waiting.add(() -> askAgain(block));
            }
        }

        private void pass(boolean isGap) {
            remote.applied(entry.index(), block, session, part, isGap, gate);
            if (mine && !part.isEmpty()) {
                addOwn(entry.index(), session.lastSequence() - part.size() + 1, part, partBytes);
            }
            part = new ArrayList<>();
            partBytes = 0;
            hasPassed = true;
            if (waitingBytes >= Reply.HELD_BYTES_MAX) {
                isAhead = true;
                announce.accept(entry);
                deliver();
            }
        }
    }

    /** Lets this replica send its commands again. */
    void askAgain(CommandBlock block) {
        sender.missing(block.attempt());
        wake.run();
    }

    /** Tells the owner of a block that its session does not exist. */
    void noteExpired(CommandBlock block) {
        remote.end(block.session());
        if (block.session() == own.id()) {
            gate.sessionEnds();
        }
        if (own.expired(block.session())) {
            sender.sessionExpired();
            wake.run();
        }
    }

    /**
     * Answers this replica's proposals after a snapshot was restored. The skipped entries may have contained its
     * commands. The replies to them are in the restored session.
     */
    void answerFrom(Sessions sessions, long index) {
        long id = own.id();
        if (id == 0) {
            return;
        }
        sessions.find(id)
                .ifPresentOrElse(
                        session -> {
                            List<Reply> replies = session.replies();
                            long first = session.lastSequence() - replies.size() + 1;
                            requests.completions().answersLostBelow(first);
                            gate.toProposals(index, first, replies);
                            gate.entryEnded(index);
                        },
                        () -> {
                            if (own.expired(id)) {
                                sender.sessionLost();
                            }
                        });
        wake.run();
    }
}
