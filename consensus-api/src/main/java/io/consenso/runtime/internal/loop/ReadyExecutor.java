// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.spi.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Executes the result of a poll in the order that durability demands: appends to the log in memory, sends the messages
 * that need no write, writes, and then sends the other messages. Loop lane only.
 *
 * @param <M> the engine's message type
 */
final class ReadyExecutor<M> {
    private final ReplicaLog log;
    private final FrameSender frames;
    private final LoopLane lane;
    private final ShortPath shortPath;
    private final DiskSpace space;
    private final FailureTolerance redundancy;
    private final Function<M, Frame> encoding;
    private final Function<Ready.Send<M>, FrameSender.Prepared<M>> preparingNow;
    private final CommitNotices<M> notices;
    private final CurrentEngine<M> current;
    private final GroupFormation formation;
    private final Operations operations;
    private final Pacing pacing;
    private final Consumer<Throwable> writeFailed;
    private final DigestComparison digests;
    private final EngineFactory<M> protocol;
    private long polledAtNanos;

    ReadyExecutor(
            EngineFactory<M> protocol,
            LoopLane lane,
            ReplicaLog log,
            FrameSender frames,
            GroupFormation formation,
            Pacing pacing,
            CurrentEngine<M> current,
            ShortPath shortPath,
            Operations operations,
            DigestComparison digests,
            Consumer<Throwable> writeFailed) {
        this.log = log;
        this.frames = frames;
        this.lane = lane;
        this.shortPath = shortPath;
        space = operations.space();
        redundancy = operations.redundancy();
        encoding = protocol.codec()::encode;
        preparingNow = message -> prepare(message, log.durableCount());
        notices = new CommitNotices<>(protocol, frames);
        this.current = current;
        this.formation = formation;
        this.operations = operations;
        this.pacing = pacing;
        this.writeFailed = writeFailed;
        this.digests = digests;
        this.protocol = protocol;
    }

    void execute(Ready<M> polled, long nowNanos) {
        polledAtNanos = nowNanos;
        Progress before = current.progress();
        Ready<M> ready =
                shortPath.isSteady() ? polled : frames.acrossChange(polled, () -> follow(before, polled.progress()));
        redundancy.follow(ready.progress(), digests.isSound(), nowNanos);
        Log.Batch change = log.append(ready);
        if (pacing.isAsleep()
                && before.role() == Role.LEADER
                && !operations.duties().allowSleep(before, false)) {
            pacing.wakeLeader(nowNanos);
        }
        pacing.chooseSpeed(
                ready, log.tail().lastIndex(), !shortPath.isSteady() && operations.isChangingMembers(), nowNanos);
        sendNow(ready.sendNow(), nowNanos);
        write(ready, change);
        current.polled(ready.progress());
    }

    /** Brings the stored state up to date, because the messages of this poll may be for new members. */
    private void follow(Progress before, Progress now) {
        if (!before.membership().equals(now.membership())) {
            formation.follow(now.membership());
        }
        operations.beforeMessages(now);
    }

    private void sendNow(List<Ready.Send<M>> messages, long nowNanos) {
        if (!shortPath.isSteady() && operations.isHandingOver()) {
            // This replica may stop soon.
            notices.endSeries();
        }
        notices.send(messages, preparingNow, nowNanos);
    }

    private FrameSender.Prepared<M> prepare(Ready.Send<M> message, long writeCount) {
        byte flags = (byte) (space.flags() | redundancy.flagFor(message.to()));
        FrameSender.Prepared<M> frame =
                frames.prepare(message, encoding, writeCount, Envelope.lastByte(pacing.slowdown(), flags));
        // The next entries may replace a commit notice.
        return protocol.isCommitNotice(message.message()) ? frame : digests.addTo(frame, polledAtNanos);
    }

    /** Returns the frames that depend on the writes so far. */
    private List<FrameSender.Prepared<?>> promises(List<Ready.Send<M>> messages) {
        if (shortPath.isSteady() && messages.size() <= 1) {
            return messages.isEmpty() ? List.of() : List.of(prepare(messages.get(0), log.writeCount()));
        }
        List<FrameSender.Prepared<?>> promises = new ArrayList<>();
        messages.forEach(message -> promises.add(prepare(message, log.writeCount())));
        promises.addAll(formation.introductions().takeReplies());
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
        // A leader handles the answers of its followers while it writes.
        log.write(change, current.progress().role() == Role.LEADER, writeFailed, () -> {
            frames.send(promises);
            lane.submit(Reason.ROUTINE, () -> persisted(batch, count, engineWrote));
        });
    }

    private void persisted(long batch, long count, boolean engineWrote) {
        log.persisted(batch, count);
        if (engineWrote) {
            current.get().persisted(batch);
        }
    }

    /** Sends the delayed commit notices, because a follower waits for them. */
    void hurry() {
        notices.endSeries();
    }

    /** Returns when the loop must run for delayed messages. */
    long wakeAt() {
        return notices.wakeAt();
    }
}
