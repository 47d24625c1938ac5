// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.client.Client;
import io.consenso.partitions.PartitionClient;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A remote client with its own connections, and a thread that sends one request at a time through it. */
final class LoadClient implements AutoCloseable {
    private static final int READ_EVERY = 4;

    private final NettyTransport transport;
    private final LoadTarget target;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param partitions 0 for one group */
    LoadClient(NettyOptions network, String name, int partitions) throws IOException {
        transport = NettyTransport.bind(network);
        target = partitions == 0
                ? new LoadTarget.OneGroup(Client.open(transport, name))
                : new LoadTarget.AllPartitions(PartitionClient.open(transport, name), partitions);
    }

    LoadTarget target() {
        return target;
    }

    /** @param pause the time between a result and the next request */
    void start(int number, Rounds round, Duration pause) {
        Thread thread = new Thread(() -> run(number, round, pause), "load-" + number);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(int number, Rounds round, Duration pause) {
        try {
            int steps = 0;
            do {
                round.step(number, target.groups(), ++steps % READ_EVERY == 0 ? Kind.QUERY : Kind.COMMAND);
            } while (!stop.await(pause.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopped.countDown();
        }
    }

    /** Sends no further request. */
    void stop() {
        stop.countDown();
    }

    /** Waits for the result of the last request, which {@link #close} ends at once. Call it only after a start. */
    void awaitStopped() throws InterruptedException {
        stopped.await();
    }

    @Override
    public void close() {
        stop();
        try (transport) {
            target.close();
        }
    }
}
