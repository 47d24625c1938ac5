// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.bare;

import io.consenso.Membership;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Storage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One thread that polls all replicas with input, and then writes their changes together. */
final class BareNode {
    private static final long TIMER_NANOS = 20_000_000;
    private static final long IDLE_NANOS = 300_000_000;

    /** A step advances the clock by at most this, so that an overloaded machine causes few elections. */
    private static final long STEP_NANOS_MAX = 50_000_000;

    private final NettyTransport transport;
    private final Storage storage;
    private final AtomicLong busyAtNanos;
    private final Thread thread = new Thread(this::run, "bare-node");
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    private final List<BareReplica<?>> replicas = new ArrayList<>();
    private List<BareReplica<?>> dirty = new ArrayList<>();
    private long nowNanos;
    private long timersAtNanos;
    private volatile boolean isParked;
    private volatile boolean isClosed;

    /**
     * @param busyAtNanos when a command or a first election was last pending. Soon after that, the clocks of all nodes
     *     stop, so idle groups send no heartbeats
     */
    BareNode(NettyTransport transport, Storage storage, AtomicLong busyAtNanos) {
        this.transport = transport;
        this.storage = storage;
        this.busyAtNanos = busyAtNanos;
    }

    void start() {
        thread.start();
    }

    NettyTransport transport() {
        return transport;
    }

    long nowNanos() {
        return nowNanos;
    }

    /** Starts a replica. Any other thread may call this. */
    BareReplica<?> open(String group, EngineFactory<?> protocol, Membership members) {
        return CompletableFuture.<BareReplica<?>>supplyAsync(
                        () -> {
                            BareReplica<?> replica =
                                    new BareReplica<>(this, group, protocol, members, storage.log(group));
                            replicas.add(replica);
                            transport.subscribe(group, (from, frame) -> submit(() -> replica.receive(from, frame)));
                            return replica;
                        },
                        this::submit)
                .join();
    }

    /** Runs an input on the thread of this node. */
    void submit(Runnable input) {
        inbox.add(input);
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    void pollSoon(BareReplica<?> replica) {
        dirty.add(replica);
    }

    private void run() {
        try {
            long before = System.nanoTime();
            while (!isClosed) {
                long real = System.nanoTime();
                boolean isIdle = real - busyAtNanos.get() > IDLE_NANOS;
                nowNanos += isIdle ? 0 : Math.min(real - before, STEP_NANOS_MAX);
                before = real;
                for (Runnable input = inbox.poll(); input != null; input = inbox.poll()) {
                    input.run();
                }
                if (isIdle || nowNanos - timersAtNanos > TIMER_NANOS) {
                    checkTimers(real);
                }
                if (dirty.isEmpty()) {
                    park(isIdle ? IDLE_NANOS : TIMER_NANOS / 2);
                } else {
                    step();
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            // The other two nodes would go on, and their figures would look valid.
            System.getLogger(BareNode.class.getName()).log(System.Logger.Level.ERROR, "a node has failed", e);
            Runtime.getRuntime().halt(1);
        }
    }

    private void checkTimers(long realNanos) {
        timersAtNanos = nowNanos;
        replicas.forEach(BareReplica::checkTimer);
        if (replicas.stream().anyMatch(BareReplica::isBusy)) {
            busyAtNanos.set(realNanos);
        }
    }

    private void park(long nanos) {
        isParked = true;
        if (inbox.isEmpty()) {
            LockSupport.parkNanos(nanos);
        }
        isParked = false;
    }

    private void step() throws IOException {
        List<BareReplica<?>> stepped = dirty;
        dirty = new ArrayList<>();
        List<Storage.GroupBatch> batches = new ArrayList<>();
        for (BareReplica<?> replica : stepped) {
            replica.poll(batches);
        }
        if (!batches.isEmpty()) {
            storage.write(batches);
        }
        stepped.forEach(BareReplica::afterWrite);
    }

    void close() throws IOException {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        transport.close();
        storage.close();
    }
}
