// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.IdleEngine;
import io.consenso.spi.Log;
import java.util.List;

/**
 * Takes the place of the engine while a replica drops its restored log. It waits for the writes of the last engine, and then
 * makes one atomic write. The state machine keeps running, because no committed entry changes. Loop lane only.
 */
public final class LogDrop<M> extends IdleEngine<M> {
    private static final long POLL_NANOS = 20_000_000;

    private final ReplicaLog log;
    private final Log.Batch change;
    private final Progress progress;
    private long nowNanos;
    private boolean isWriting;

    /** @param change the compaction that drops the log */
    public LogDrop(ReplicaLog log, Log.Batch change, Progress before, long nowNanos) {
        super(before);
        this.log = log;
        this.change = change;
        this.nowNanos = nowNanos;
        progress = progress(Role.FOLLOWER, before.epoch(), before.commitIndex(), before.membership());
    }

    /** Returns whether an engine can start. */
    public boolean isFinished() {
        return isWriting && log.isWritten();
    }

    @Override
    public void tick(long now) {
        nowNanos = now;
    }

    @Override
    public Ready<M> poll() {
        boolean writes = !isWriting && log.isWritten();
        isWriting |= writes;
        Log.Batch batch = writes ? change : Log.Batch.EMPTY;
        return new Ready<>(isWriting ? 1 : 0, batch, List.of(), List.of(), progress, nowNanos + POLL_NANOS);
    }
}
