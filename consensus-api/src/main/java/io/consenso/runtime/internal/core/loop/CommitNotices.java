// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.FrameSender;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Sends the messages of the engine, but delays commit notices while new entries always follow them at once. The entries
 * then replace the notices, and a command wakes each follower once instead of twice. Loop lane only.
 *
 * <p>If new entries have followed 128 notices in a row within 5 ms, the next notices are delayed by up to 5 ms. Any
 * other message to a peer sends the notice first, so linearizable queries do not wait. A forwarded command ends the
 * series, because its sender waits for the notice. Multi-Paxos with quorum reads delays no notice.
 *
 * @param <M> the engine's message type
 */
final class CommitNotices<M> {
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(5).toNanos();

    /**
     * Notices are delayed after entries have followed this many of them in time. So a client that waits for a follower
     * before each command rarely waits for a delayed notice.
     */
    private static final int SERIES_MIN = 128;

    private static final long NEVER = Long.MAX_VALUE;

    private final EngineFactory<M> engine;
    private final FrameSender frames;
    private final Map<PeerId, FrameSender.Prepared<M>> delayed = new LinkedHashMap<>();
    private boolean isDelaying;
    private int series;

    /** Whether another message has followed the last entries. It may grant a read that waits for the next notice. */
    private boolean isAwaited;

    /** The series ends at this time, unless entries follow the last notice. */
    private long dueAtNanos = NEVER;

    CommitNotices(EngineFactory<M> engine, FrameSender frames) {
        this.engine = engine;
        this.frames = frames;
    }

    /**
     * Sends or delays the messages of a poll. Each peer gets its messages in their order.
     *
     * @param preparing returns the frame for a message
     */
    void send(List<Ready.Send<M>> messages, Function<Ready.Send<M>, FrameSender.Prepared<M>> preparing, long nowNanos) {
        if (nowNanos >= dueAtNanos) {
            endSeries();
        }
        boolean hasEntries = false;
        for (int i = 0; i < messages.size(); i++) {
            M message = messages.get(i).message();
            FrameSender.Prepared<M> frame = preparing.apply(messages.get(i));
            FrameSender.Prepared<M> notice = !isDelaying ? null : delayed.remove(frame.to());
            if (engine.isCommitNotice(message)) {
                dueAtNanos = Math.min(dueAtNanos, nowNanos + DELAY_NANOS_MAX);
                if (series == SERIES_MIN && !isAwaited) {
                    delayed.put(frame.to(), frame);
                    isDelaying = true;
                    continue;
                }
            } else if (!engine.entries(message).isEmpty()) {
                hasEntries = true;
                isAwaited = false;
            } else {
                isAwaited = true;
                if (notice != null) {
                    frames.send(notice);
                }
            }
            frames.send(frame);
        }
        if (hasEntries && dueAtNanos != NEVER) {
            series = Math.min(series + 1, SERIES_MIN);
            // Some peers may get no entries, for example the learners of Multi-Paxos.
            sendDelayed();
        }
    }

    /** Sends the delayed notices, and the next ones without delay. Call it when a follower waits for them. */
    void endSeries() {
        series = 0;
        sendDelayed();
    }

    private void sendDelayed() {
        if (isDelaying) {
            isDelaying = false;
            delayed.values().forEach(frames::send);
            delayed.clear();
        }
        dueAtNanos = NEVER;
    }

    /** Returns when {@link #send} must be called again, or {@link Long#MAX_VALUE}. */
    long wakeAt() {
        return !isDelaying || delayed.isEmpty() ? NEVER : dueAtNanos;
    }
}
