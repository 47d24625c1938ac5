// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.overload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Thousands of remote clients on one thread. A client whose connection has ended connects again. */
final class Crowd implements AutoCloseable {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int STEPS_PER_READ = 32;

    private final Selector selector = Selector.open();

    /** Also has the accepted clients that read long answers. */
    private final Selector readers = Selector.open();

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(256 << 10);
    private final List<Slot> slots = new ArrayList<>();
    private final Map<Event, Long> counts = new ConcurrentSkipListMap<>();
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private volatile boolean isStopped;
    private long steps;

    /** What is counted. */
    enum Event {
        ACCEPTED,
        REFUSED,
        WRITTEN,
        ANSWERED,
        CLOSED_UNREAD
    }

    Crowd() throws IOException {}

    /** Adds clients before the start. They are spread over these members. */
    void add(int count, CrowdClient.Kind kind, List<InetSocketAddress> members) {
        for (int i = 0; i < count; i++) {
            slots.add(new Slot(kind, members.get(i % members.size())));
        }
    }

    void start() {
        Collections.shuffle(slots, new Random(1));
        running = CompletableFuture.runAsync(this::run, task -> new Thread(task, "crowd").start());
    }

    long count(Event event) {
        return counts.getOrDefault(event, 0L);
    }

    @Override
    public String toString() {
        return counts.toString();
    }

    private void record(Event event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** Spreads the ticks of the clients over each period. */
    private void run() {
        long began = System.nanoTime();
        long ticks = 0;
        try {
            while (!isStopped) {
                selector.select(5);
                for (SelectionKey key : selector.selectedKeys()) {
                    onReady(key);
                    serveReaders();
                }
                selector.selectedKeys().clear();
                long due = (System.nanoTime() - began) * slots.size() / TICK_NANOS;
                for (ticks = Math.max(ticks, due - slots.size()); ticks < due; ticks++) {
                    slots.get((int) (ticks % slots.size())).tick();
                    serveReaders();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * On a busy machine, a pass over all clients takes a second. With one read in each pass, the members would close the
     * readers for being too slow.
     */
    private void serveReaders() throws IOException {
        if (++steps % STEPS_PER_READ == 0) {
            readers.selectNow(Crowd::onReady);
        }
    }

    private static void onReady(SelectionKey key) {
        if (key.isValid()) {
            ((Slot) key.attachment()).onReady(key);
        }
    }

    /** Closes all connections. Throws if the thread has failed. */
    @Override
    public void close() throws IOException {
        isStopped = true;
        try {
            running.join();
        } finally {
            slots.forEach(Slot::end);
            selector.close();
            readers.close();
        }
    }

    /** One client, with or without a connection. */
    private final class Slot {
        private final CrowdClient.Kind kind;
        private final InetSocketAddress member;
        private @Nullable CrowdClient client;

        Slot(CrowdClient.Kind kind, InetSocketAddress member) {
            this.kind = kind;
            this.member = member;
        }

        void tick() {
            try {
                if (client == null) {
                    client = new CrowdClient(kind, member, selector, this, Crowd.this::record);
                } else {
                    client.tick();
                }
            } catch (IOException _) {
                end();
            }
        }

        void onReady(SelectionKey key) {
            try {
                if (client != null) {
                    client.onReady(key, buffer);
                    if (client.readsAnswers()) {
                        key.channel().register(readers, SelectionKey.OP_READ, this);
                    }
                }
            } catch (IOException _) {
                end();
            }
        }

        void end() {
            CrowdClient ended = client;
            client = null;
            if (ended == null) {
                return;
            }
            if (ended.holdsAnswers() && !isStopped) {
                record(Event.CLOSED_UNREAD);
            }
            try {
                ended.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
