// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.finality;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.core.request.ReplyGate;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.proto.ClientResults;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Holds replies until the log and a majority confirm their outcomes; see {@code ReplicaOptions.Builder.replyAfterSeal}. Their commands
 * stay unanswered meanwhile, so they fail as any other at the deadline, at a halt and on close. Apply lane only.
 *
 * <p>With {@code replyAfterSeal}, a reply waits for a committed seal that matches or a restored snapshot, and for
 * the {@link OutcomeQuorum}. Without that option, only a {@linkplain StateAccess#doubtfulRejections doubtful rejection}
 * waits, and only for the quorum. Later replies stay behind it. If the file of this replica was damaged, the others have
 * applied the command, and a rejection would make the caller send it again.
 *
 * <p>A replica holds at most 16 MiB of replies, or one longer reply, and drops the oldest first. A local command then
 * fails with {@code OutcomeUnknown}, and a remote client asks again.
 */
final class HeldReplies implements ReplyGate {
    private static final long BYTES_MAX = 16L << 20;
    private static final int OVERHEAD_BYTES = 256;

    /** How often it looks for what no entry reports: a deadline, and the end of a dispute. */
    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private final ReplicaContext context;
    private final LocalRequests requests;
    private final ReplyGate out;
    private final Outcomes outcomes;
    private final OutcomeConfirmations confirmations;
    private final Host.Lane lane;
    private final boolean awaitsSeals;
    private final LongSupplier doubtfulRejections;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long bytes;
    private long endedIndex;
    private long seenDoubts;

    /** The entry whose confirmation covers all doubtful rejections so far. */
    private long doubtfulTo;

    private boolean isTimerArmed;

    /** The deadline of the oldest reply at the last {@link #check}. */
    private volatile long firstDeadlineNanos = Long.MAX_VALUE;

    /**
     * Replies of one entry to one caller.
     *
     * @param index the entry whose outcome must be final
     * @param ownEnd the sequence number after their commands if these are proposals of this replica, or else 0
     */
    private record Held(long index, long ownEnd, long bytes, long deadlineNanos, Runnable passing) {}

    HeldReplies(
            ReplicaContext context,
            LocalRequests requests,
            Outcomes outcomes,
            OutcomeConfirmations confirmations,
            StateAccess apply) {
        this.context = context;
        this.requests = requests;
        out = ReplyGate.open(requests);
        this.confirmations = confirmations;
        this.outcomes = outcomes;
        lane = apply.lane();
        awaitsSeals = context.options().replyAfterSeal();
        doubtfulRejections = apply.doubtfulRejections().orElse(() -> 0);
    }

    @Override
    public void toProposals(long index, long firstSequence, List<Reply> replies) {
        hold(index, firstSequence + replies.size(), replies, () -> out.toProposals(index, firstSequence, replies));
    }

    @Override
    public void toClient(PeerId client, List<Reply> replies, ClientResults.Builder results) {
        hold(results.getIndex(), 0, replies, () -> out.toClient(client, replies, results));
    }

    private void hold(long index, long ownEnd, List<Reply> replies, Runnable passing) {
        if (seenDoubts != doubtfulRejections.getAsLong()) {
            seenDoubts = doubtfulRejections.getAsLong();
            doubtfulTo = index;
        }
        if (!awaitsSeals && held.isEmpty() && isConfirmed(doubtfulTo)) {
            passing.run();
            return;
        }
        long size =
                OVERHEAD_BYTES + replies.stream().mapToLong(Reply::heapBytes).sum();
        if (bytes + size > BYTES_MAX) {
            release();
        }
        while (!held.isEmpty() && bytes + size > BYTES_MAX) {
            dropFirst();
        }
        held.add(new Held(
                awaitsSeals ? index : doubtfulTo,
                ownEnd,
                size,
                context.deadline(context.host().nanoTime()),
                passing));
        bytes += size;
        armTimer();
    }

    @Override
    public void entryEnded(long index) {
        endedIndex = index;
        if (!held.isEmpty() && held.getLast().index() == index) {
            requestConfirmation();
        }
        if (isFirstFinal()) {
            // An entry with only a seal is quick, so it may run on a thread of the transport. Callbacks may be slow.
            lane.defer(this::release);
        }
        if (awaitsSeals && outcomes.seals().sealedTo(index) < index) {
            requests.wakeLoop();
        }
    }

    private void requestConfirmation() {
        if (!held.isEmpty() && !isConfirmed(held.getLast().index())) {
            confirmations.request(held.getLast().index());
        }
    }

    private boolean isConfirmed(long index) {
        return index <= confirmations.finalTo() || outcomes.holdsWithoutMajority();
    }

    private boolean isFirstFinal() {
        return !held.isEmpty()
                && held.element().index() <= (awaitsSeals ? outcomes.seals().sealedTo(endedIndex) : endedIndex)
                && isConfirmed(held.element().index())
                && outcomes.guard().mayServe();
    }

    void release() {
        requests.batch(() -> {
            while (isFirstFinal()) {
                removeFirst().passing().run();
            }
        });
    }

    @Override
    public void sessionEnds() {
        release();
        while (!held.isEmpty()) {
            dropFirst();
        }
    }

    @Override
    public void stateEnds() {
        held.clear();
        bytes = 0;
    }

    /** A remote client asks again, as after a lost frame. */
    private void dropFirst() {
        requests.completions().answersLostBelow(removeFirst().ownEnd());
    }

    private Held removeFirst() {
        Held first = held.remove();
        bytes -= first.bytes();
        return first;
    }

    private void armTimer() {
        if (!isTimerArmed && !held.isEmpty()) {
            isTimerArmed = true;
            lane.after(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        isTimerArmed = false;
        release();
        long now = context.host().nanoTime();
        while (!held.isEmpty() && held.element().deadlineNanos() - now <= 0) {
            dropFirst();
        }
        requestConfirmation();
        firstDeadlineNanos = held.isEmpty() ? Long.MAX_VALUE : held.element().deadlineNanos();
        armTimer();
    }

    @Override
    public Optional<String> holdSince(long nanos) {
        return firstDeadlineNanos < context.deadline(nanos) ? Optional.of("a seal") : Optional.empty();
    }
}
