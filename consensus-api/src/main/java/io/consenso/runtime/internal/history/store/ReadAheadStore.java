// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A read-only view of a store for one thread. It fetches the objects that the reader {@linkplain #expect expects} in parallel.
 * If such a fetch fails, the reader makes the request itself, so it sees only the failures of objects that it needs.
 */
public class ReadAheadStore implements ArchiveStore {
    /** Below the 50 connections of an S3 client. Listings give no sizes, so full objects must fit into an eighth of the heap. */
    private static final int REQUESTS_MAX =
            (int) Math.max(1, Math.min(48, Runtime.getRuntime().maxMemory() / 8 / Folder.OBJECT_BYTES));

    /** More large requests would only share the bandwidth, and time out. */
    private static final int WINDOW_BYTES = 32 << 20;

    // Threads start only after so many slow reads in a row. So a store in the heap of a simulation sees only its
    // caller.
    private static final int SLOW_READS_MIN = 16;
    private static final long SLOW_NANOS = 100_000;

    private final ArchiveStore store;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(REQUESTS_MAX, Surroundings.capture().threads("consenso-fetch"));
    private final Map<String, Future<Optional<Bytes>>> fetches = new HashMap<>();
    private List<String> expected = List.of();
    private int slowReads;

    /** The number of objects to fetch ahead. It grows with each one that is read in order, so a short read wastes little. */
    private int window;

    public ReadAheadStore(ArchiveStore store) {
        this.store = store;
    }

    /** Announces the key that is read next, and those that probably follow. Their objects must never change. */
    final void expect(Stream<String> keys) {
        List<String> next = keys.limit(window + 2L).toList();
        if (!expected.contains(next.getFirst())) {
            window = 0;
            discardFetches();
        }
        expected.stream().takeWhile(key -> !key.equals(next.getFirst())).forEach(fetches::remove);
        expected = next;
        for (String key : next.subList(1, next.size())) {
            if (slowReads == SLOW_READS_MIN && fetches.size() < window) {
                var _ = fetches.computeIfAbsent(key, _ -> threads.submit(() -> store.get(key)));
            }
        }
    }

    @Override
    public Optional<Bytes> get(String key) throws IOException {
        Optional<Bytes> object = fetched(key);
        if (object.isEmpty()) {
            long beganNanos = System.nanoTime();
            object = store.get(key);
            if (slowReads < SLOW_READS_MIN) {
                slowReads = System.nanoTime() - beganNanos < SLOW_NANOS ? 0 : slowReads + 1;
            }
        }
        int fitting = WINDOW_BYTES / Math.max(1, object.map(Bytes::length).orElse(0));
        window = Math.min(window + 1, Math.min(REQUESTS_MAX, fitting));
        return object;
    }

    private Optional<Bytes> fetched(String key) throws InterruptedIOException {
        Future<Optional<Bytes>> fetch = fetches.remove(key);
        try {
            return fetch == null ? Optional.empty() : fetch.get();
        } catch (ExecutionException _) {
            window /= 2;
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading " + key);
        }
    }

    /** Does not interrupt, because that would close a channel that the store shares between its calls. */
    private void discardFetches() {
        fetches.values().forEach(fetch -> fetch.cancel(false));
        fetches.clear();
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) throws IOException {
        return store.list(prefix, after, countMax);
    }

    @Override
    public void put(String key, Bytes content) {
        throw new UnsupportedOperationException("this view only reads");
    }

    @Override
    public void delete(String key) {
        throw new UnsupportedOperationException("this view only reads");
    }

    /** Waits up to ten seconds for the running fetches. Does not close the store. */
    @Override
    public void close() {
        discardFetches();
        threads.shutdown();
        try {
            threads.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
