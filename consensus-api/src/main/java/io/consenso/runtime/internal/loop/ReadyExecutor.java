// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.ReplicaLog;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.spi.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Executes the result of a poll in the order that durability demands: appends to the log in memory, sends the messages
 * that need no write, writes, and then sends the other messages. Loop lane only.
 *
 * @param <M> the engine's message type
 */
final class ReadyExecutor<M> {
    private final LoopParts<M> parts;
    private final ReplicaLog log;
    private final FrameSender frames;
    private final EngineFactory.Codec<M> codec;
    private final CommitNotices<M> notices;
    private final CurrentEngine<M> current;
    private final GroupFormation formation;
    private final Operations operations;
    private final Pacing pacing;
    private final Consumer<Throwable> writeFailed;

    ReadyExecutor(LoopParts<M> parts, LoopWiring<M> wiring, Consumer<Throwable> writeFailed) {
        this.parts = parts;
        log = parts.log();
        frames = parts.frames();
        codec = parts.setup().engine().codec();
        notices = new CommitNotices<>(parts.setup().engine(), frames);
        current = wiring.current();
        formation = wiring.formation();
        operations = wiring.operations();
        pacing = wiring.pacing();
        this.writeFailed = writeFailed;
    }

    void execute(Ready<M> polled, long nowNanos) {
        Progress before = current.progress();
        Membership members = polled.progress().membership();
        // The messages of this poll may be for new members.
        Ready<M> ready = before.membership().equals(members)
                ? polled
                : frames.acrossChange(polled, () -> formation.follow(members));
        log.stored().peers().follow(ready.progress().role());
        log.stored().raise(parts.apply().version());
        log.stored().identify(parts.context().identity().groupId());
        Log.Batch change = log.append(ready);
        if (pacing.isAsleep() && before.role() == Role.LEADER && !operations.isReplicaIdle()) {
            pacing.wakeLeader(nowNanos);
        }
        pacing.chooseSpeed(ready, log.tail().lastIndex(), operations.isChangingMembers(), nowNanos);
        sendNow(ready.sendNow(), nowNanos);
        write(ready, change);
        current.polled(ready.progress());
    }

    private void sendNow(List<Ready.Send<M>> messages, long nowNanos) {
        if (operations.isHandingOver()) {
            // This replica may stop soon.
            notices.endSeries();
        }
        notices.send(messages, prepare(messages, log.durableCount()), nowNanos);
    }

    private List<FrameSender.Prepared> prepare(List<Ready.Send<M>> messages, long writeCount) {
        return frames.prepare(messages, codec, writeCount, operations.space().flags(), pacing.slowdown());
    }

    /** Writes the changes. Sends messages that depend on them after these and all earlier changes are durable. */
    private void write(Ready<M> ready, Log.Batch change) {
        long count = log.writeCount();
        List<FrameSender.Prepared> promises = new ArrayList<>(prepare(ready.sendAfterPersist(), count));
        promises.addAll(formation.introductions().takeReplies());
        if (change.isEmpty() && (promises.isEmpty() || log.isWritten())) {
            frames.send(promises);
            return;
        }
        boolean engineWrote = !ready.persist().isEmpty();
        // A leader handles the answers of its followers while it writes.
        log.write(change, current.progress().role() == Role.LEADER, writeFailed, () -> {
            frames.send(promises);
            parts.lane().submit(() -> persisted(ready.batch(), count, engineWrote));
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
