// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** One call that a new platform thread makes in place of the calling thread. */
final class PlatformCall<T, E extends Exception> {
    private final Surroundings.Call<T, E> code;
    private final CountDownLatch ended = new CountDownLatch(1);
    private @Nullable T result;
    private @Nullable Throwable thrown;

    PlatformCall(Surroundings.Call<T, E> code) {
        this.code = code;
    }

    /** Returns or throws what the code does. An interrupt reaches the code, and stays set. */
    @SuppressWarnings({"unchecked", "NullAway"}) // both come from the code
    T call() throws E {
        boolean wasInterrupted = Thread.currentThread().isInterrupted();
        Thread thread = Surroundings.capture().newThread("consenso-call", () -> run(wasInterrupted));
        thread.start();
        await(thread, wasInterrupted);
        if (thrown instanceof Error error) {
            throw error;
        } else if (thrown != null) {
            throw (E) thrown;
        }
        return result;
    }

    private void run(boolean isInterrupted) {
        try {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
            result = code.call();
        } catch (Throwable t) {
            thrown = t;
        } finally {
            ended.countDown();
        }
    }

    private void await(Thread thread, boolean wasInterrupted) {
        // An interrupt that has come since the start must stay set, so that the wait passes it on.
        boolean isInterrupted = wasInterrupted && Thread.interrupted();
        while (true) {
            try {
                ended.await();
                break;
            } catch (InterruptedException _) {
                isInterrupted = true;
                thread.interrupt();
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
