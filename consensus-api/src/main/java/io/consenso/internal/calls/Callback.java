// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.RequestFuture;
import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call of application code, which completes a future or sends an event to a listener. */
public abstract class Callback implements Surroundings.Action<RuntimeException> {
    /** Says which calls a call overtakes after it has waited for 100 ms: those with an earlier constant. */
    public enum Priority {
        NONE,
        FAILURE,
        URGENT
    }

    Priority priority = Priority.NONE;
    long addedNanos;

    protected Callback() {}

    /** Returns a call that is due at once. */
    public static Callback of(@Nullable Object target, Priority priority, Runnable task) {
        Callback call = new Callback() {
            @Override
            protected @Nullable Object target() {
                return target;
            }

            @Override
            public void run() {
                task.run();
            }
        };
        call.priority = priority;
        return call;
    }

    /** Returns the future or the listener, or null if it is unknown. */
    protected abstract @Nullable Object target();

    /** Returns whether the call has reached its deadline. Until then, it waits even for a call that blocks. */
    protected boolean isDue(long nowNanos) {
        return true;
    }

    final boolean mayBlock() {
        return !(target() instanceof CompletableFuture<?> future) || RequestFuture.mayBlock(future);
    }
}
