// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process") // waits for real time
class NativeCallsTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);

    private final NativeCalls calls = new NativeCalls();

    /** Returns a future that ends the call, as soon as that runs. */
    private CompletableFuture<Boolean> beginCall() {
        var began = new CompletableFuture<Boolean>();
        var end = new CompletableFuture<Boolean>();
        THREADS.execute(() -> calls.run(() -> began.complete(true) && end.join(), () -> false));
        assertThat(began).succeedsWithin(SOON);
        return end;
    }

    @Test
    void closeRefusesNewCallsAndWaitsForARunningOne() {
        CompletableFuture<Boolean> end = beginCall();

        var closed = CompletableFuture.runAsync(calls::close, THREADS);
        while (calls.run(() -> true, () -> false)) {
            Thread.onSpinWait();
        }

        assertThat(closed).failsWithin(Duration.ofMillis(100));
        end.complete(true);
        assertThat(closed).succeedsWithin(SOON);
    }

    @Test
    void noCallRunsAfterCloseHasReturned() {
        for (int round = 0; round < 100; round++) {
            var busy = new NativeCalls();
            var isFreed = new AtomicBoolean();
            var runs = new AtomicInteger();
            var lateRuns = new AtomicInteger();
            Runnable user = () -> {
                for (boolean isOpen = true; isOpen; runs.incrementAndGet()) {
                    isOpen = busy.run(() -> lateRuns.addAndGet(isFreed.get() ? 1 : 0) == 0, () -> false);
                }
            };
            List<CompletableFuture<Void>> users = Stream.generate(() -> CompletableFuture.runAsync(user, THREADS))
                    .limit(3)
                    .toList();
            while (runs.get() < 1_000) {
                Thread.onSpinWait();
            }

            busy.close();
            isFreed.set(true);

            assertThat(users).allSatisfy(ended -> assertThat(ended).succeedsWithin(SOON));
            assertThat(lateRuns).hasValue(0);
        }
    }
}
