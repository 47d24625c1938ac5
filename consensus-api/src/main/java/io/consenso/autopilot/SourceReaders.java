// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sources of several autopilots, each once for all that share it. One task reads all that were quick last time,
 * because a task for each would cost more than the reads. If one of them blocks, the rest continue on their own lanes.
 * Thread-safe.
 */
final class SourceReaders {
    /** The common task may take this part of the interval. */
    private static final int PARTS_OF_INTERVAL = 10;

    private final Node node;
    private final Host.Lane timers;
    private final AutopilotOptions options;

    /** Guarded by this. */
    private final Map<Source, RefCounted<WantedReader>> readers = new LinkedHashMap<>();

    private volatile List<WantedReader> polled = List.of();
    private volatile Host.Lane common;

    /** Compares by identity, because a source of the application may have any {@code equals}. */
    private record Source(WantedMembers members) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Source source && source.members == members;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(members);
        }
    }

    /** @param timers runs {@link #readAll}, and never blocks */
    SourceReaders(Node node, Host.Lane timers, AutopilotOptions options) {
        this.node = node;
        this.timers = timers;
        this.options = options;
        common = newLane();
    }

    private Host.Lane newLane() {
        return node.host().lane(node.self() + "-sources");
    }

    /** Returns the reader of a source. The caller must {@link #release} it once. */
    synchronized WantedReader acquire(String name, WantedMembers source) {
        WantedReader reader = readers.computeIfAbsent(
                        new Source(source), _ -> new RefCounted<>(new WantedReader(name, source, node, options)))
                .acquire();
        list();
        return reader;
    }

    void release(WantedReader reader) {
        boolean wasLast;
        synchronized (this) {
            wasLast = RefCounted.release(readers, reader);
            list();
        }
        if (wasLast) {
            reader.close();
        }
    }

    private void list() {
        polled = readers.values().stream()
                .map(RefCounted::get)
                .filter(WantedReader::isPolled)
                .toList();
    }

    void readAll() {
        List<WantedReader> quick = new ArrayList<>();
        for (WantedReader reader : polled) {
            if (reader.isQuick()) {
                quick.add(reader);
            } else {
                reader.readApart();
            }
        }
        if (!quick.isEmpty()) {
            Batch batch = new Batch(quick);
            common.defer(batch::read);
            timers.after(options.interval().toNanos() / PARTS_OF_INTERVAL, batch::rescue);
        }
    }

    /** Does not wait for a source that blocks. Close the lane of the timers first. */
    void close() {
        common.close(0);
    }

    private final class Batch {
        private final List<WantedReader> quick;
        private final AtomicInteger next = new AtomicInteger();
        private volatile boolean isDone;

        Batch(List<WantedReader> quick) {
            this.quick = quick;
        }

        void read() {
            for (int i = next.getAndIncrement(); i < quick.size(); i = next.getAndIncrement()) {
                Surroundings.isolate(quick.get(i)::read);
            }
            isDone = true;
        }

        void rescue() {
            if (!isDone) {
                Host.Lane blocked = common;
                common = newLane();
                blocked.defer(blocked::close);
                quick.stream().skip(next.getAndSet(quick.size())).forEach(WantedReader::readApart);
            }
        }
    }
}
