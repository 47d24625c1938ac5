// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Submits the empty commands, or ticks, that let keys expire without traffic. The leader sends one when a key is due,
 * because only a command advances the log time. Any replica sends them while it has expired keys in its heap.
 *
 * <p>The clock of this node may be wrong, so it only measures durations. The time of the group is estimated as the log
 * time that the last tick got, plus the time since that tick was sent. If the estimate is too high, a tick comes early,
 * which does no harm and corrects it. Only one thread may use this class.
 */
public final class ExpiryTicker {
    /** The command that only advances the log time and removes expired keys. */
    public static final Bytes TICK = new KvCommand(KvCommand.Op.TICK).encode();

    /** The clocks of the other nodes may jump or drift, so an estimate is valid for only this long. */
    private static final long ESTIMATE_MILLIS_MAX = 60_000;

    private final StoreGauges store;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
    private volatile @Nullable Sample sample;

    /** The log time after a tick, and the clocks of this node when it was sent. */
    private record Sample(long logMillis, long sentNanos, long sentWallMillis) {
        /** The monotonic clock stands still while the machine is suspended, and the wall clock can be set back. */
        long ageMillis(long nowNanos, long wallMillis) {
            return Math.max(TimeUnit.NANOSECONDS.toMillis(nowNanos - sentNanos), wallMillis - sentWallMillis);
        }
    }

    public ExpiryTicker(StoreGauges store) {
        this.store = store;
    }

    /** Proposes a tick if one is due and the last one has ended. Call it many times a second. */
    public void poll(
            long nowNanos, long wallMillis, BooleanSupplier leads, Function<Bytes, CompletableFuture<Bytes>> propose) {
        long nextMillis = store.nextExpiryMillis();
        if (nextMillis == Long.MAX_VALUE || !last.isDone()) {
            return;
        }
        if (nextMillis <= store.logMillis()
                || (mayHaveReached(nextMillis, nowNanos, wallMillis) && leads.getAsBoolean())) {
            last = propose.apply(TICK).thenRun(() -> sample = new Sample(store.logMillis(), nowNanos, wallMillis));
        }
    }

    private boolean mayHaveReached(long groupMillis, long nowNanos, long wallMillis) {
        Sample known = sample;
        if (known == null) {
            return true;
        }
        long ageMillis = known.ageMillis(nowNanos, wallMillis);
        return ageMillis >= ESTIMATE_MILLIS_MAX || known.logMillis() + ageMillis >= groupMillis;
    }
}
