// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Works on items in turn, with several threads. Each item is on one thread at a time. */
final class Turns {
    private Turns() {}

    /** Calls {@code turn} for each item until it returns false. Rethrows a failure after all threads have ended. */
    static <T> void take(Collection<T> items, int threads, Predicate<T> turn) {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        Runnable work = () -> {
            for (T item = waiting.poll(); item != null; item = waiting.poll()) {
                if (turn.test(item)) {
                    waiting.add(item);
                }
            }
        };
        CompletableFuture.allOf(IntStream.range(0, threads)
                        .mapToObj(i ->
                                CompletableFuture.runAsync(work, task -> new Thread(task, "explore-" + i).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
