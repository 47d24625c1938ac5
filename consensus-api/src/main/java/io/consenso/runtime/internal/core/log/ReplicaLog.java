// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Log;
import java.util.function.Consumer;

/**
 * The log and the hard state of a replica. The engine and the state machine see a change at once, before it is on disk.
 * Only for the lane of the loop, except {@link #tail} and {@link #latency}.
 */
public final class ReplicaLog {
    private final ReplicaContext context;
    private final StoredState stored;
    private final LogTail tail;
    private int writesInFlight;
    private long diskMovedAtNanos;
    private long writeCount;
    private long durableCount;

    public ReplicaLog(ReplicaContext context, StoredState stored, LogTail tail) {
        this.context = context;
        this.stored = stored;
        this.tail = tail;
        writeCount = stored.counts().own(tail.lastIndex());
        durableCount = writeCount;
    }

    /** Returns the entries, including those that are not on disk yet. */
    public LogTail tail() {
        return tail;
    }

    public StoredState stored() {
        return stored;
    }

    /** Returns statistics of synced writes. */
    public Status.Latency latency() {
        return context.node().log().latency();
    }

    /** Makes the changes of the engine visible and returns them. Pass them to {@link #write}. */
    public Log.Batch append(Ready<?> ready) {
        if (!ready.persist().isEmpty()) {
            stored.count(ready.persist(), tail.lastIndex());
        }
        Log.Batch change = stored.toStored(stored.kind().toStore(ready.persist()));
        if (!change.isEmpty()) {
            tail.append(ready.batch(), change);
            writeCount = stored.counts().own(tail.lastIndex());
        }
        return change;
    }

    /** Returns the {@linkplain WriteCounts write count}, including the writes in progress. */
    public long writeCount() {
        return writeCount;
    }

    public long durableCount() {
        return durableCount;
    }

    /**
     * Throws if a peer has seen writes that this storage lacks. The storage then gets a new id, so that it has no vote
     * after a restart either.
     */
    public void requireComplete(PeerId peer, long seenCount) {
        if (seenCount > writeCount) {
            stored.setStorageId(context.host().random().nextLong() | 1);
            // If this write fails, the peer reports the loss again after the restart.
            writeHardState();
            throw new IllegalStateException(
                    "the storage of " + context.self() + " lacks writes that it has confirmed to "
                            + peer + "; it is probably an old copy. Start the replica again, then call replaceStorage("
                            + context.self() + ") on the leader");
        }
    }

    /** Begins to write the changes of the hard state, for a replica that halts before its next poll. Ignores a failure. */
    public void writeHardState() {
        write(stored.toStored(Log.Batch.EMPTY), false, _ -> {}, () -> {});
    }

    /** Returns whether no write is in progress. */
    public boolean isWritten() {
        return writesInFlight == 0;
    }

    /**
     * Writes the change and then runs the task on the lane of the log. Call {@link #persisted} afterwards.
     *
     * @param isParallel whether the calling thread has other work to do during the write
     */
    public void write(Log.Batch change, boolean isParallel, Consumer<Throwable> onFailure, Runnable onDurable) {
        if (writesInFlight++ == 0) {
            diskMovedAtNanos = context.host().nanoTime();
        }
        context.node().log().write(context.group(), change, isParallel, onDurable, onFailure);
    }

    /** Records that the batch of the engine and all earlier ones are on disk. */
    public void persisted(long batch, long count) {
        durableCount = count;
        writesInFlight--;
        diskMovedAtNanos = context.host().nanoTime();
        tail.persisted(batch);
    }

    /** Returns how long the disk has completed no write. Only while a write is in progress. */
    long hangingNanos(long nowNanos) {
        return nowNanos - diskMovedAtNanos;
    }
}
