// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.availability;

import io.consenso.client.Client;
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
    private final Client client;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);

    LoadClient(NettyOptions network, String group) throws IOException {
        transport = NettyTransport.bind(network);
        client = Client.open(transport, group);
    }

    Client client() {
        return client;
    }

    /** @param pause the time between a result and the next request */
    void start(int number, Round round, Duration pause) {
        Thread thread = new Thread(() -> run(number, round, pause), "load-" + number);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(int number, Round round, Duration pause) {
        try {
            int steps = 0;
            do {
                round.step(number, client, ++steps % READ_EVERY == 0 ? Kind.QUERY : Kind.COMMAND);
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
            client.close();
        }
    }
}
