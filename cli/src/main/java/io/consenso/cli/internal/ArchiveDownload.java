// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.history.store.ReadAheadStore;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Reads an archive for a long command: waits for the end of an outage, and tells how far it is. The first listing and the first
 * read are not repeated, because their failure usually means a wrong location, key or permission.
 */
public final class ArchiveDownload extends ReadAheadStore {
    private static final long OUTAGE_SECONDS_MAX = 120;

    private final LongSupplier clock;
    private final LongConsumer pause;
    private final AtomicLong objects = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private volatile String outage = "";
    private boolean hasListed;

    private interface Request<T> {
        T send() throws IOException;
    }

    public ArchiveDownload(ArchiveStore store) {
        this(store, System::nanoTime, LockSupport::parkNanos);
    }

    /** The clock and the pause count nanoseconds. */
    ArchiveDownload(ArchiveStore store, LongSupplier clock, LongConsumer pause) {
        super(store);
        this.clock = clock;
        this.pause = pause;
    }

    /** Returns what has been read so far, and the failure for which the command waits. Any thread. */
    public String status() {
        return objects + " objects, " + (bytes.get() >> 20) + " MiB" + outage;
    }

    @Override
    public Optional<Bytes> get(String key) throws IOException {
        Optional<Bytes> object = send(() -> super.get(key), objects.get() > 0);
        object.ifPresent(content -> {
            objects.incrementAndGet();
            bytes.addAndGet(content.length());
        });
        return object;
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) throws IOException {
        List<String> keys = send(() -> super.list(prefix, after, countMax), hasListed);
        hasListed = true;
        return keys;
    }

    private <T> T send(Request<T> request, boolean hasWorked) throws IOException {
        long beganNanos = clock.getAsLong();
        while (true) {
            try {
                T answer = request.send();
                outage = "";
                return answer;
            } catch (IOException e) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.getAsLong() - beganNanos);
                if (!hasWorked
                        || e instanceof AccessDeniedException
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                } else if (seconds >= OUTAGE_SECONDS_MAX) {
                    throw new IOException(ForeignText.reason(e) + "; gave up after " + seconds + " s", e);
                }
                outage = "; trying again: " + ForeignText.reason(e);
                pause.accept(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }
}
