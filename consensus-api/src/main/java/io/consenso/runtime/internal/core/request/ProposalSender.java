// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.internal.flow.SendQueue;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.wire.CommandBlock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Packs the {@link Proposals} into blocks, repeats those that may be lost, and fails those that are late. Loop lane only,
 * unless noted.
 */
public final class ProposalSender {
    final RequestTimes.OfSession times = new RequestTimes.OfSession();

    private final Proposals proposals;
    private final Callbacks callbacks;
    private final long timeoutNanos;

    /** What the apply lane has found in the log. It wakes the loop lane after each report. */
    private final Queue<Runnable> reports = new ConcurrentLinkedQueue<>();

    /** The sequence number of the next command to send. */
    private long next = 1;

    /** The commands from {@code next} on that have their numbers already. No new command passes them. */
    private final ArrayDeque<Proposal> repeats = new ArrayDeque<>(0);

    /** About how many bytes the repeats have in an entry. It is 0 only if there are none. */
    private long repeatedBytes;

    /** How often all unanswered commands were sent again. */
    private int attempt;

    /** The number of the last renewal. Up to there, the deadlines are not in order. */
    private long lastRenewal;

    ProposalSender(Proposals proposals, Callbacks callbacks, long timeoutNanos) {
        this.proposals = proposals;
        this.callbacks = callbacks;
        this.timeoutNanos = timeoutNanos;
    }

    /** Collects consecutive commands up to a limit of bytes, but at least one. */
    static final class Block {
        private final List<Proposal> commands;
        private final List<Refusal> refusals = new ArrayList<>();
        private int room;

        private record Refusal(Proposal command, ConsensusException reason) {}

        private Block(int bytesMax, long commandsExpected) {
            room = bytesMax;
            commands = new ArrayList<>((int) Math.max(1, Math.min(256, commandsExpected)));
        }

        /** Returns whether the command must not be sent. If so, it fails after the lock is released. */
        boolean refuses(Proposal command) {
            Optional<ConsensusException> reason =
                    command.condition == null ? Optional.empty() : command.condition.refusal();
            return reason.isPresent() && refusals.add(new Refusal(command, reason.get()));
        }

        boolean tryAdd(Proposal command) {
            int length = CommandBlock.Writer.encodedLength(command.command);
            if (length > room && !commands.isEmpty()) {
                return false;
            }
            room -= length;
            return commands.add(command);
        }
    }

    /** Returns the next commands to send, if any. The caller has just read the id of the session. */
    Optional<CommandBlock> take(long session, int bytesLimit, long nowNanos) {
        // If a report has arrived, the session may be a new one, which would apply a repeated command a second time.
        if (!reports.isEmpty()) {
            return Optional.empty();
        }
        long floor = skipAnswered();
        Block block = new Block(bytesLimit, proposals.count() - (next - floor));
        while (!repeats.isEmpty() && block.tryAdd(repeats.element())) {
            dropRepeat();
        }
        int repeated = block.commands.size();
        if (repeats.isEmpty()) {
            proposals.number(next + repeated, block, nowNanos);
            block.refusals.forEach(refusal -> callbacks.fail(refusal.command().future, refusal.reason()));
        }
        if (block.commands.size() > repeated) {
            long end = next + block.commands.size();
            times.arrived().reach(end, block.commands.get(repeated).deadlineNanos() - timeoutNanos);
            times.sent().reach(end, nowNanos);
        }
        return block.commands.isEmpty()
                ? Optional.empty()
                : Optional.of(encode(session, floor, block.commands, bytesLimit - block.room));
    }

    private CommandBlock encode(long session, long floor, List<Proposal> commands, int size) {
        CommandBlock.Writer writer = new CommandBlock.Writer(size);
        long first = next;
        for (Proposal command : commands) {
            command.sendings++;
            lastRenewal = command.isRenewal() ? Math.max(lastRenewal, next) : lastRenewal;
            writer.add(command.command);
            next++;
        }
        return CommandBlock.of(session, floor, first, attempt, writer.finish());
    }

    /** Drops the repeats that have been answered or given up meanwhile. Returns the first number without a reply. */
    private long skipAnswered() {
        long head = proposals.head();
        for (; next < head; next++) {
            dropRepeat();
        }
        return head;
    }

    private void dropRepeat() {
        repeatedBytes -= repeats.remove().bytes() + 1;
    }

    public boolean hasUnsent() {
        return unsentBytes() > 0;
    }

    /** Returns about how many bytes the unsent commands have in an entry. */
    public long unsentBytes() {
        skipAnswered();
        return repeatedBytes + proposals.waitingBytes();
    }

    /**
     * Returns whether {@link #take} has commands, and fewer than these bytes are under way. If commands must wait for an
     * answer, runs the task then.
     */
    boolean maySend(long bytesLimit, long applyNanos, long commitNanos, long nowNanos, Runnable task) {
        return hasUnsent() && proposals.maySend(bytesLimit, repeatedBytes, applyNanos, commitNanos, nowNanos, task);
    }

    /** Returns a block without commands, which reports the lowest sequence number that this replica still waits for. */
    CommandBlock floor(long session) {
        long head = proposals.head();
        return CommandBlock.of(session, head, head, attempt, Bytes.EMPTY);
    }

    /**
     * Returns a block without commands that follows all sent commands. When it is applied, this replica learns whether
     * those commands have arrived.
     */
    CommandBlock inquiry(long session) {
        long head = skipAnswered();
        return CommandBlock.of(session, head, next, attempt, Bytes.EMPTY);
    }

    /** Returns the first sequence number without a reply if that command was sent, or else 0. */
    long firstAwaited() {
        long head = proposals.head();
        return head < next ? head : 0;
    }

    /** Marks all unanswered commands to be sent again, starting with the first. */
    void resend() {
        repeatAll();
        attempt++;
    }

    private void repeatAll() {
        Proposals.Sent sent = proposals.takeBack();
        next = sent.first();
        repeats.clear();
        repeats.addAll(sent.commands());
        repeatedBytes = repeats.stream().mapToLong(Proposal::bytes).sum() + repeats.size();
    }

    /** Acts on the reports of the apply lane. Call it at the beginning of each run. */
    public void takeReports() {
        for (Runnable report; (report = reports.poll()) != null; ) {
            report.run();
        }
    }

    /** Reports that a block of this attempt came after a gap. Each attempt is repeated only once. Apply lane. */
    public void missing(int seenAt) {
        reports.add(() -> {
            if (seenAt == attempt) {
                resend();
            }
        });
    }

    /**
     * Reports that the log shows the expiry of the session. If a command that was sent once had been applied, this
     * replica would have seen it, so it is sent again. Commands that were sent more than once may have been applied, so
     * they fail, together with all commands before them. Apply lane.
     */
    public void sessionExpired() {
        reports.add(() -> failSentMoreThan(1));
    }

    /**
     * Reports that a restored snapshot does not contain the session. The skipped part of the log may have applied any
     * command that was sent, so these commands fail. Apply lane.
     */
    public void sessionLost() {
        reports.add(() -> failSentMoreThan(0));
    }

    private void failSentMoreThan(int sendings) {
        repeatAll();
        long sequence = next;
        long end = next;
        for (Proposal command : repeats) {
            sequence++;
            end = command.sendings > sendings ? sequence : end;
        }
        failAsUnknown(proposals.removeUpTo(end), "the session expired before the reply arrived");
        repeatAll();
    }

    /** Fails the commands that were never sent, and are late or shed. Returns how many the load has displaced. */
    int shed(long nowNanos, Optional<PeerId> leader) {
        SendQueue.Refused<Proposal> refused =
                proposals.waitingBytes() == 0 ? null : proposals.shed(nowNanos, leader.isPresent());
        if (refused == null) {
            return 0;
        }
        ConsensusException failure = refused.overload()
                .orElseGet(() ->
                        new ConsensusException.NotLeader("no leader accepted the command before its deadline", leader));
        refused.items().forEach(command -> callbacks.fail(command.future, failure));
        return refused.overload().isPresent() ? refused.items().size() : 0;
    }

    /** Fails the sent commands whose deadline has passed. Returns whether there were any. */
    boolean expire(long nowNanos) {
        if (proposals.count() == 0 || (proposals.firstDeadline() > nowNanos && proposals.head() > lastRenewal)) {
            return false;
        }
        List<Proposal> late = proposals.expire(nowNanos);
        failAsUnknown(late, "no reply from the group before the deadline");
        return !late.isEmpty();
    }

    /** Fails all commands and refuses new ones. */
    void close(ConsensusException.Halted reason) {
        List<Proposal> neverSent = proposals.close(reason);
        failAsUnknown(
                proposals.removeUpTo(Long.MAX_VALUE),
                "this replica stopped before the reply arrived: " + reason.getMessage());
        neverSent.forEach(command -> callbacks.fail(command.future, reason));
        repeatAll();
    }

    private void failAsUnknown(List<Proposal> commands, String reason) {
        commands.forEach(command -> callbacks.fail(command.future, new ConsensusException.OutcomeUnknown(reason)));
    }
}
