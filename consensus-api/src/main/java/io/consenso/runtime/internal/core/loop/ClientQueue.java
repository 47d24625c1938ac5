// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.ConsensusException;
import io.consenso.internal.flow.Capacity;
import io.consenso.internal.flow.SendQueue;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.request.ClientBlock;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.RefusalFence;
import io.consenso.runtime.internal.node.LongQueue;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of all remote clients that wait on the leader. Each client limits its own commands, but many clients can still
 * bring more than the group completes in time. So they share one {@link SendQueue}, whose window covers the commands that are
 * logged and not applied. Loop lane only.
 */
final class ClientQueue {
    private static final long NO_TIMEOUT_NANOS = Long.MAX_VALUE / 4;

    private final LocalRequests requests;
    private final ReceivedBlocks received;
    private final ApplyLane apply;
    private final AppliedState.Watch watch;
    private final SendQueue<Waiting> queue;

    /** Pairs of a log index and the number of the batches that are in the log up to it. */
    private final LongQueue logged = new LongQueue();

    // Each counts batches: those that have left the queue, those in a finished entry, and those in the log.
    private long takenBatches;
    private long encodedBatches;
    private long loggedBatches;

    private boolean hasWaitingRenewal;

    /** @param block the part of the client's block that waits here */
    private record Waiting(
            ClientBlock origin, CommandBlock block, int commands, long sinceNanos, long deadlineNanos, Runnable release)
            implements SendQueue.Item {
        @Override
        public int bytes() {
            return block.size();
        }

        @Override
        public long arrivedNanos(long timeoutNanos) {
            return sinceNanos;
        }

        long end() {
            return block.first() + commands;
        }
    }

    ClientQueue(long timeoutNanos, LocalRequests requests, ReceivedBlocks received, ApplyLane apply, Runnable wake) {
        this.requests = requests;
        this.received = received;
        this.apply = apply;
        watch = apply.newWatch(wake);
        queue = new SendQueue<>(timeoutNanos);
        queue.setCostHidden(apply.replication().style() != Style.ACTIVE);
    }

    void add(ClientBlock origin, long nowNanos) throws MalformedFrameException {
        CommandBlock block = origin.block();
        RefusalFence fence = origin.fence();
        int commands = (int) (block.end() - block.first());
        long deadline = fence != null && commands > 0 ? origin.deadlineNanos() : nowNanos + NO_TIMEOUT_NANOS;
        Waiting waiting = new Waiting(origin, block, commands, nowNanos, deadline, origin.release());
        if (fence != null && block.floor() < fence.floor()) {
            fence.tell();
        }
        if (origin.sheds()) {
            queue.noteShedding(nowNanos);
        }
        if (block.open().filter(request -> !request.getClose()).isPresent()) {
            queue.addUrgent(waiting);
        } else {
            queue.add(waiting);
        }
        if (origin.renewsLease()) {
            promote(waiting, nowNanos);
        }
    }

    /**
     * A renewal cannot pass the earlier commands of its session. So they go with it when there is room, or give way
     * while commands are shed.
     */
    private void promote(Waiting renewal, long nowNanos) {
        Predicate<Waiting> isOfSession =
                other -> other.block().session() == renewal.block().session() && other.end() <= renewal.end();
        queue.noteRenewal(nowNanos);
        if (queue.mayPromote(isOfSession)) {
            queue.promote(isOfSession);
        } else if (queue.shedding(nowNanos).isPresent()) {
            queue.removeIf(isOfSession.and(other -> other.commands() > 0
                            && other.end() <= renewal.block().first()))
                    .forEach(other -> refuse(other, Optional.of(queue.refusal(nowNanos))));
            queue.promote(isOfSession);
        } else {
            hasWaitingRenewal = true;
        }
    }

    /** Refuses the blocks that are late or shed. */
    void shed(long nowNanos) {
        SendQueue.Refused<Waiting> refused = queue.shed(nowNanos, true);
        if (refused != null) {
            refused.items().forEach(waiting -> refuse(waiting, refused.overload()));
        }
    }

    private void refuse(Waiting waiting, Optional<ConsensusException> overload) {
        waiting.release().run();
        RefusalFence fence = waiting.origin().fence();
        if (fence != null) {
            requests.counts().refusals().add(waiting.commands());
            fence.refuse(
                    waiting.end(), overload.map(Throwable::getMessage).orElse("the deadline has passed on the leader"));
        }
    }

    /** Returns whether {@link #takeInto} has a block. If blocks wait for the state machine, that will wake the loop. */
    boolean maySend(long nowNanos) {
        if (!logged.isEmpty()) {
            noteApplied(nowNanos);
        }
        if (queue.isEmpty()) {
            return false;
        }
        queue.setTimes(
                requests.remote().applyCost().nanos(), requests.commitTime().nanos());
        if (queue.beginBatch(nowNanos)) {
            return true;
        } else if (logged.isEmpty()) {
            return false;
        }
        watch.from(logged.get(0), Long.MAX_VALUE);
        return apply.appliedIndex() >= logged.get(0) && maySend(nowNanos);
    }

    private void noteApplied(long nowNanos) {
        while (!logged.isEmpty() && logged.get(0) <= apply.appliedIndex()) {
            watch.from(Long.MAX_VALUE, Long.MAX_VALUE);
            logged.remove();
            queue.answered(logged.remove(), nowNanos);
            if (hasWaitingRenewal) {
                hasWaitingRenewal = false;
                queue.select(waiting -> waiting.origin().renewsLease()).forEach(renewal -> promote(renewal, nowNanos));
            }
        }
    }

    /** Adds blocks of up to this size to an entry, or a longer one if the entry is empty. Returns their size. */
    int takeInto(List<CommandBlock> blocks, int bytesMax, long nowNanos) throws MalformedFrameException {
        if (!maySend(nowNanos)) {
            return 0;
        }
        int bytes = 0;
        for (Waiting next; (next = queue.next()) != null; shed(nowNanos)) {
            CommandBlock awaited = awaited(next);
            if (awaited == null) {
                queue.remove().release().run();
            } else if (next.commands() > Math.max(0, queue.room())) {
                split(next, (int) queue.room());
            } else if (blocks.isEmpty() || bytes + awaited.size() <= bytesMax) {
                take(next);
                requests.remote().dequeued(awaited.session(), next.end(), nowNanos);
                blocks.add(awaited);
                bytes += awaited.size();
            } else {
                break;
            }
        }
        queue.endBatch(++takenBatches, nowNanos);
        return bytes;
    }

    /** Returns the block without the commands that are refused or have expired, or null if nothing of it remains. */
    private @Nullable CommandBlock awaited(Waiting waiting) throws MalformedFrameException {
        RefusalFence fence = waiting.origin().fence();
        CommandBlock allowed = fence == null ? waiting.block() : waiting.block().withFloor(fence.floor());
        return allowed == null ? null : received.awaited(allowed);
    }

    private void split(Waiting whole, int commands) throws MalformedFrameException {
        List<CommandBlock> parts = whole.block().splitAfter(commands);
        queue.split(
                new Waiting(
                        whole.origin(), parts.get(0), commands, whole.sinceNanos(), whole.deadlineNanos(), () -> {}),
                new Waiting(
                        whole.origin(),
                        parts.get(1),
                        whole.commands() - commands,
                        whole.sinceNanos(),
                        whole.deadlineNanos(),
                        whole.release()));
    }

    private void take(Waiting waiting) {
        queue.take();
        waiting.release().run();
        RefusalFence fence = waiting.origin().fence();
        if (fence != null && waiting.commands() > 0) {
            fence.logged(waiting.end());
        }
    }

    /** Notes that all blocks that were taken are in finished entries. A leader that executes them first needs time for that. */
    void allEncoded() {
        encodedBatches = takenBatches;
    }

    void afterPoll(long lastIndex) {
        if (loggedBatches < encodedBatches) {
            loggedBatches = encodedBatches;
            logged.add(lastIndex);
            logged.add(loggedBatches);
        }
    }

    /** Lets the blocks pass the window, because a client that has closed cannot send them to the next leader. */
    void flush(long nowNanos) {
        queue.flush(nowNanos);
    }

    /** Drops the waiting blocks. Their owners send them again. */
    void clear() {
        queue.removeIf(_ -> true).forEach(waiting -> waiting.release().run());
        queue.forget(takenBatches);
        logged.clear();
        watch.from(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns the size of the waiting blocks. Any thread, as a hint. */
    long bytes() {
        return queue.bytes();
    }

    /** Returns the capacity if this leader or its clients shed their commands. Any thread. */
    Optional<Capacity> shedding(long nowNanos) {
        return queue.shedding(nowNanos);
    }
}
