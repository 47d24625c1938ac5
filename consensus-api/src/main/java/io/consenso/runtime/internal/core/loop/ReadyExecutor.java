// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.Log;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the result of a poll in the order that durability demands: appends to the log in memory, sends the messages
 * that need no write, writes, and then sends the other messages. Loop lane only.
 *
 * @param <M> the engine's message type
 */
public final class ReadyExecutor<M> {
    /** The unreported writes of all groups together keep about one in this many bytes of the share for unsynced entries. */
    private static final int UNREPORTED_SHARE_DIVISOR = 16;

    private final ReplicaLog log;
    private final FrameSender frames;
    private final LoopLane lane;
    private final LoopTasks tasks;
    private final EngineClock clock;
    private final CurrentEngine<M> current;
    private final EngineFactory<M> protocol;
    private final Function<M, Frame> encoding;
    private final Function<Ready.Send<M>, FrameSender.Prepared<M>> preparingNow;
    private final CommitNotices<M> notices;
    private final Consumer<Throwable> writeFailed;
    private final AtomicInteger awakeGroups;
    private final long unreportedBytesMax;
    private @Nullable List<FrameSender.Prepared<?>> ofTasks;

    // The last argument and result of needsAcknowledgement.
    private @Nullable Membership checkedMembers;
    private boolean needsAcknowledgement;

    ReadyExecutor(ReplicaLoop<M> loop, Consumer<Throwable> writeFailed) {
        this.writeFailed = writeFailed;
        log = loop.log();
        frames = loop.frames();
        lane = loop.lane();
        tasks = loop.tasks();
        clock = loop.clock();
        current = loop.current();
        protocol = loop.setup().engine();
        encoding = protocol.codec()::encode;
        preparingNow = message -> prepare(message, log.durableCount());
        awakeGroups = loop.context().node().awakeGroups();
        unreportedBytesMax =
                loop.context().node().budget().bytesMax(MemoryBudget.Use.UNSYNCED) / UNREPORTED_SHARE_DIVISOR;
        notices = new CommitNotices<>(protocol, frames);
    }

    void execute(Ready<M> ready, long nowNanos) {
        tasks.beforeMessages(ready, nowNanos);
        Log.Batch change = log.append(ready);
        notices.send(ready.sendNow(), preparingNow, nowNanos);
        write(ready, change);
        clock.setDueAt(ready.wakeAtNanos());
        current.polled(ready.progress());
    }

    /** Sends a frame of a task when the changes of the current poll, and all earlier ones, are durable. */
    public void sendAfterWrite(FrameSender.Prepared<?> frame) {
        ofTasks = ofTasks == null ? new ArrayList<>() : ofTasks;
        ofTasks.add(frame);
    }

    private FrameSender.Prepared<M> prepare(Ready.Send<M> message, long writeCount) {
        byte last = Envelope.lastByte(clock.slowdown(), (byte) tasks.flagsFor(message.to()));
        FrameSender.Prepared<M> frame = frames.prepare(message, encoding, writeCount, last);
        // The next entries may replace a commit notice.
        DigestSample sample = protocol.isCommitNotice(message.message()) ? null : tasks.digestFor(message.to());
        return sample == null ? frame : frame.with(sample);
    }

    /** Returns the frames that depend on the writes so far. */
    private List<FrameSender.Prepared<?>> promises(List<Ready.Send<M>> messages) {
        if (ofTasks == null && messages.size() <= 1) {
            return messages.isEmpty() ? List.of() : List.of(prepare(messages.getFirst(), log.writeCount()));
        }
        List<FrameSender.Prepared<?>> promises = new ArrayList<>();
        messages.forEach(message -> promises.add(prepare(message, log.writeCount())));
        if (ofTasks != null) {
            promises.addAll(ofTasks);
            ofTasks = null;
        }
        return promises;
    }

    /** Writes the changes. Sends messages that depend on them after these and all earlier changes are durable. */
    private void write(Ready<M> ready, Log.Batch change) {
        List<FrameSender.Prepared<?>> promises = promises(ready.sendAfterPersist());
        if (change.isEmpty() && (promises.isEmpty() || log.isWritten())) {
            frames.send(promises);
            return;
        }
        long batch = ready.batch();
        long count = log.writeCount();
        boolean engineWrote = !ready.persist().isEmpty();
        int run = lane.runNumber();
        boolean canWait = isAnsweredSoon(ready, change.entries());
        // A leader handles the answers of its followers while it writes.
        log.write(change, current.progress().role() == Role.LEADER, writeFailed, () -> {
            frames.send(promises);
            Inbox.Input report = () -> persisted(batch, count, engineWrote);
            if (canWait) {
                lane.submitForRunAfter(run, report);
            } else {
                lane.submit(report);
            }
        });
    }

    /**
     * Returns whether the end of this write changes nothing until a peer answers: a leader needs an acknowledgement, and a
     * follower the commit index. The run for that answer then also reports the write, which saves one run on each replica.
     * The answer may be lost, so no request of any group may depend on the report alone.
     */
    private boolean isAnsweredSoon(Ready<M> ready, List<Entry> entries) {
        Progress progress = ready.progress();
        if (entries.size() != 1
                || entries.getFirst().index() <= progress.commitIndex()
                || entries.getFirst().kind() != Entry.Kind.COMMANDS
                || isMemoryNeeded(entries.getFirst().size())) {
            return false;
        }
        return progress.role() == Role.LEADER
                ? !ready.sendNow().isEmpty() && needsAcknowledgement(progress.membership())
                : progress.role() == Role.FOLLOWER && !ready.sendAfterPersist().isEmpty();
    }

    /** Returns whether other entries may wait for the memory of this one. It counts as unsynced until the report. */
    private boolean isMemoryNeeded(long entryBytes) {
        return entryBytes > MemoryBudget.GUARANTEED_BYTES
                || entryBytes * awakeGroups.get() > unreportedBytesMax
                || log.tail().isFullWith(0);
    }

    /**
     * Returns whether a leader can do nothing with its own copy of an entry. That copy may be a quorum, also of the next
     * voters during a change. And a witness gets an entry only after a voter with data has stored it.
     */
    private boolean needsAcknowledgement(Membership members) {
        if (!members.equals(checkedMembers)) {
            checkedMembers = members;
            needsAcknowledgement = protocol.writeQuorum(members) > 1
                    && members.change().isEmpty()
                    && members.witnesses().isEmpty();
        }
        return needsAcknowledgement;
    }

    private void persisted(long batch, long count, boolean engineWrote) {
        log.persisted(batch, count);
        if (engineWrote) {
            current.get().persisted(batch);
        }
    }

    /** Sends the delayed commit notices, because a follower waits for them. */
    public void sendCommitNotices() {
        notices.endSeries();
    }

    /** Returns when the loop must run for delayed messages. */
    long wakeAt() {
        return notices.wakeAt();
    }
}
