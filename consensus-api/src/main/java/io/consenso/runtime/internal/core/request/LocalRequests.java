// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.internal.calls.Leases;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.flow.ApplyCost;
import io.consenso.internal.flow.SendQueue;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands and queries that were submitted on this replica. Wakes the loop lane for them. Any thread. */
public final class LocalRequests {
    /** Where the current thread submits a batch. */
    private static final ScopedValue<LocalRequests> BATCH = ScopedValue.newInstance();

    /** How often the loop lane looks for lost messages while requests are open. */
    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

    /** Requests that expire within this time share one run of the loop lane. */
    static final long PRECISION_NANOS = Duration.ofMillis(20).toNanos();

    static {
        // A replica applies and restores in a batch, so it needs no other note on the thread.
        Leases.declareWith(() -> {
            if (BATCH.isBound() && BATCH.get().turns() == null) {
                BATCH.get().whenLeasesDeclared.run();
            }
        });
    }

    private final ReplicaContext context;
    private final Proposals proposals;
    private final ProposalSender sender;
    private final ProposalCompletions completions;
    private final OwnSession session;
    private final Reads reads;
    private final ReadRequests readRequests;
    private final QueryShedder.Report queryLoad = new QueryShedder.Report();
    private final RemoteSessions remote;
    private final RequestCounts counts = new RequestCounts();
    private final RequestTimes times;
    private final CommitTime commitTime = new CommitTime();
    private final ApplyCost groupCost = new ApplyCost(null);
    private final ApplyCost ownCost = new ApplyCost(groupCost);
    private final Consumer<Wake> loop;
    private final AtomicBoolean isBatchWatched = new AtomicBoolean();
    private Runnable whenLeasesDeclared = () -> {};

    /** Whether and how the loop lane must run for a new request. */
    public enum Wake {
        /** The loop lane need not run, or the end of a batch will wake it. */
        NONE,

        /** The loop lane already knows that requests are waiting. */
        JOINS,
        /** The loop lane must run soon. Until then, more requests may join. */
        SOON,
        /** The loop lane may run immediately, because there are no other requests to wait for. */
        NOW
    }

    /** Whether the loop lane was woken for waiting requests of one kind. The lock of these requests guards it. */
    static final class Announcement {
        private boolean isMade;

        /** Whether the last answer was for several requests. Their callers probably return together. */
        private volatile boolean wasShared;

        /** Records how many requests were answered together. Needs no lock. */
        void answered(int count) {
            if (wasShared != (count > 1)) {
                wasShared = count > 1;
            }
        }

        /**
         * Returns how the loop lane must be woken for a new request.
         *
         * @param isFirst whether no other request waits for the loop lane
         * @param isAlone whether no other request is unanswered
         * @param isBatch whether {@link #endBatch} follows
         */
        Wake add(boolean isFirst, boolean isAlone, boolean isBatch) {
            isMade &= !isFirst;
            Wake wake = isBatch ? Wake.NONE : isMade ? Wake.JOINS : isAlone && !wasShared ? Wake.NOW : Wake.SOON;
            isMade |= !isBatch;
            return wake;
        }

        /** Returns whether the loop lane must be woken for the requests of a batch, if any of them still wait. */
        boolean endBatch(boolean isWaiting) {
            boolean isNews = isWaiting && !isMade;
            isMade = true;
            return isNews;
        }
    }

    /** An action that submits requests. */
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    /** @param executesFirst whether the leader executes commands before it logs them */
    public LocalRequests(ReplicaContext context, boolean executesFirst, Consumer<Wake> loop) {
        ReplicaOptions options = context.options();
        MemoryBudget budget = context.node().budget();
        context.node().optionMemory().started(context);
        SendQueue<Proposal> queue = new SendQueue<>(context.deadline(0));
        queue.setCostHidden(executesFirst);
        proposals = new Proposals(
                options.pendingCommandsMax(), options.pendingBytesMax(), queue, context.host()::nanoTime, budget);
        sender = new ProposalSender(proposals, context.callbacks(), context.deadline(0));
        completions = new ProposalCompletions(
                proposals,
                context.callbacks(),
                deadline ->
                        counts.commands().record(context.deadline(context.host().nanoTime()) - deadline));
        long nonce = context.host().random().nextLong();
        session = new OwnSession(nonce, options.sessionTtl().toMillis());
        reads = new Reads(
                options.pendingCommandsMax(), budget, context.callbacks().blocked());
        readRequests = new ReadRequests(reads, context.callbacks());
        times = new RequestTimes(context, counts);
        remote = new RemoteSessions(context, counts, times, commitTime, groupCost, nonce, executesFirst);
        this.context = context;
        this.loop = loop;
    }

    public RequestCounts counts() {
        return counts;
    }

    public RequestTimes times() {
        return times;
    }

    /** Times the commands of this replica that the current entry has applied, from this one on. Apply lane. */
    public void timeApplied(long firstSequence) {
        times.applied(sender.times, firstSequence, null);
    }

    /** Returns the commands without a reply. */
    public Proposals proposals() {
        return proposals;
    }

    public ProposalSender sender() {
        return sender;
    }

    public ProposalCompletions completions() {
        return completions;
    }

    /** Returns the session of the commands. */
    public OwnSession session() {
        return session;
    }

    /** Returns the queries without a reply. */
    public Reads reads() {
        return reads;
    }

    public ReadRequests readRequests() {
        return readRequests;
    }

    public QueryShedder.Report queryLoad() {
        return queryLoad;
    }

    /** Returns the sessions of the remote clients that send their commands to this replica. */
    public RemoteSessions remote() {
        return remote;
    }

    /** Returns what completes the futures of the application for the apply lane. Null unless this replica renews leases. */
    public @Nullable CallbackTurns turns() {
        return completions.turns();
    }

    /** Sets what {@link Leases#declare} does while there are no {@link #turns}. Call it before the replica starts. */
    public void onLeasesDeclared(Runnable action) {
        whenLeasesDeclared = action;
    }

    public void propose(Proposal command) {
        requireRoom(command.origin);
        announce(proposals.add(command, isBatch()));
    }

    /** Submits a query that needs a read index. */
    public void query(Read read) {
        requireRoom(read);
        announce(reads.add(read, isBatch()));
    }

    /** Submits a query that needs no read index. The loop lane only checks its deadline. */
    public void queryLocally(Read read) {
        requireRoom(read);
        loop.accept(reads.addLocal(read) ? Wake.NOW : Wake.NONE);
    }

    private void requireRoom(Read read) {
        if (!read.isRemote()) {
            requireRoom(read.origin);
        }
    }

    /** Replies of the library pass slow callbacks, and a renewal must not be refused for them. */
    private void requireRoom(Origin origin) {
        CallbackTurns turns = turns();
        if (turns != null && origin == Origin.APPLICATION) {
            turns.requireRoom();
        }
    }

    /** The apply lane may have ended the batch of a slow callback before the request was added. */
    private void announce(Wake wake) {
        loop.accept(wake == Wake.NONE && turns() != null && !isBatch() ? Wake.SOON : wake);
        if (wake == Wake.NONE && !isBatchWatched.get() && isBatchWatched.compareAndSet(false, true)) {
            context.callbacks().at(context.host().nanoTime() + CHECK_NANOS, this::wakeForOpenBatch);
        }
    }

    /** A batch may never end, and a sleeping loop has no timer. After one run, the loop watches the deadlines itself. */
    private void wakeForOpenBatch() {
        isBatchWatched.set(false);
        if (proposals.waitingBytes() > 0 || reads.hasArrived()) {
            wakeLoop();
        }
    }

    /** Lets the loop lane run without a new request. */
    public void wakeLoop() {
        loop.accept(Wake.NOW);
    }

    /** Runs the action and wakes the loop lane once for all requests that it submits. */
    public <E extends Exception> void batch(Action<E> action) throws E {
        if (isBound()) {
            action.run();
            return;
        }
        try {
            var _ = ScopedValue.where(BATCH, this).call(() -> {
                action.run();
                return true;
            });
        } finally {
            boolean hasCommands = proposals.endBatch();
            if (reads.endBatch() || hasCommands) {
                loop.accept(Wake.NOW);
            }
        }
    }

    /** Returns whether the calling thread is in a batch, as the callbacks that hold up the apply lane are. */
    public boolean isBatch() {
        CallbackTurns turns = turns();
        return isBound() || (turns != null && turns.isCallerAwaited());
    }

    private boolean isBound() {
        return BATCH.isBound() && BATCH.get() == this;
    }

    public CommitTime commitTime() {
        return commitTime;
    }

    /** Notes how long the state machine has needed for commands of any session. Apply lane. */
    public void recordCost(long sessionId, int commands, long nanos, long nowNanos) {
        groupCost.record(commands, nanos, nowNanos);
        if (sessionId == session.id()) {
            ownCost.record(commands, nanos, nowNanos);
        } else {
            remote.recordCost(sessionId, commands, nanos, nowNanos);
        }
    }

    /** Returns the cost of the commands of all sessions. Any thread. */
    public ApplyCost groupCost() {
        return groupCost;
    }

    /** See {@link ProposalSender#maySend}. Loop lane. */
    public boolean maySendCommands(long bytesLimit, long nowNanos, Runnable whenAnswered) {
        return sender.maySend(bytesLimit, ownCost.nanos(), commitTime.nanos(), nowNanos, whenAnswered);
    }

    /** Fails the commands that cannot be sent in time. Loop lane. */
    public void shedCommands(long nowNanos, Optional<PeerId> leader) {
        int refused = sender.shed(nowNanos, leader);
        if (refused > 0) {
            counts.refusals().add(refused);
        }
    }

    /** Returns this replica's next commands, or a request to open a session if it has none. Loop lane. */
    public Optional<CommandBlock> takeCommands(long nowNanos, int bytesMax) {
        if (session.mustAsk(nowNanos)) {
            return Optional.of(CommandBlock.open(session.request()));
        }
        long id = session.id();
        return id == 0
                ? Optional.empty()
                : sender.take(id, bytesMax, context.host().nanoTime());
    }

    /** Fails the sent commands whose deadline has passed. Returns whether there were any. Loop lane. */
    public boolean expireCommands(long nowNanos) {
        completions.answerLate(nowNanos);
        return sender.expire(nowNanos);
    }

    /** Fails all requests and refuses new ones. Loop lane. */
    public void close(ConsensusException.Halted reason) {
        sender.close(reason);
        completions.close();
        readRequests.close(reason);
        remote.endAll();
    }

    public int count() {
        return proposals.count() + reads.count();
    }

    /**
     * Returns when the loop lane must run for the open requests, or {@link Long#MAX_VALUE}. Loop lane.
     *
     * @param slowdown how often the speed of the replica's timers is halved
     */
    public long wakeAt(long nowNanos, int slowdown) {
        if (isIdle()) {
            return Long.MAX_VALUE;
        }
        long dueAt = Math.min(completions.dueAt(), readRequests.dueAt());
        return Math.max(nowNanos + PRECISION_NANOS, Math.min(nowNanos + (CHECK_NANOS << slowdown), dueAt));
    }

    public boolean isIdle() {
        return proposals.count() == 0 && completions.isIdle() && readRequests.isIdle();
    }
}
