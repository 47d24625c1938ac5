// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.Role;
import io.consenso.examples.kv.internal.store.ExpiryTicker;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.MemoryLimit;
import io.consenso.runtime.Replica;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Submits the commands that no client sends: the limit on the size if this node leads, and the ticks of an {@link
 * ExpiryTicker}.
 */
final class LeaderTimer implements AutoCloseable {
    private static final long PERIOD_MILLIS = 20;

    /** The node itself, and the copies of one large request. */
    private static final long FIXED_BYTES = 16 << 20;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ExpiryTicker ticker;
    private CompletableFuture<Bytes> last = CompletableFuture.completedFuture(Bytes.EMPTY);

    /** @param maxMemory the option {@code --maxmemory} */
    LeaderTimer(Replica replica, KvStore store, OptionalLong maxMemory) {
        ticker = new ExpiryTicker(store.gauges());
        var _ = thread.scheduleWithFixedDelay(
                () -> check(replica, store, maxMemory), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check(Replica replica, KvStore store, OptionalLong maxMemory) {
        BooleanSupplier leads = () -> replica.status().role() == Role.LEADER;
        ticker.poll(System.nanoTime(), System.currentTimeMillis(), leads, replica::propose);
        Optional<KvCommand> due = dueLimit(store, maxMemory);
        if (due.isPresent() && last.isDone() && leads.getAsBoolean()) {
            last = replica.propose(due.get().encode(), due.get().op().version());
        }
    }

    static Optional<KvCommand> dueLimit(KvStore store, OptionalLong maxMemory) {
        if (store.version() >= Op.LIMIT.version()) {
            MemoryLimit.Setting limit = store.limit();
            if (maxMemory.isPresent() && !maxMemory.equals(limit.option())) {
                return Optional.of(new KvCommand(Op.LIMIT_BY_OPTION, Bytes.ofLong(maxMemory.getAsLong())));
            } else if (limit.bytes().isEmpty()) {
                long bytes = defaultLimit(Runtime.getRuntime().maxMemory());
                return Optional.of(new KvCommand(Op.LIMIT_BY_DEFAULT, Bytes.ofLong(bytes)));
            }
        }
        return Optional.empty();
    }

    /**
     * Leaves half of the heap free. The clients and the queues of the node need a part of that. Values of a third of
     * a region of G1 take half as much again as the store counts. A snapshot keeps up to a sixteenth of the heap.
     */
    static long defaultLimit(long heapBytes) {
        return Math.max(heapBytes / 4, heapBytes / 2 - FIXED_BYTES);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
