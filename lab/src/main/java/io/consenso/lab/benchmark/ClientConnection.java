// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.Bytes;
import io.consenso.client.Client;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Carries a load through the remote {@link Client}. Its lock makes the calls of the load come one at a time. */
@SuppressWarnings("FutureReturnValueIgnored") // the load counts the failures
final class ClientConnection implements BenchConnection {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Client client;
    private final Load load;
    private boolean isClosed;

    private ClientConnection(Client client, Load load) {
        this.client = client;
        this.load = load;
    }

    /** Starts the load. Closing the connection leaves the client open. */
    static BenchConnection open(Client client, Load load) {
        ClientConnection connection = new ClientConnection(client, load);
        connection.start();
        return connection;
    }

    private synchronized void start() {
        load.start(this);
        if (load.isOpenLoop()) {
            timer.scheduleAtFixedRate(this::tick, 0, Load.TICK_MICROS, TimeUnit.MICROSECONDS);
        }
    }

    private synchronized void tick() {
        if (!isClosed) {
            load.tick();
        }
    }

    @Override
    public void send(long id, boolean isRead, byte[] payload) {
        CompletableFuture<Bytes> result = isRead ? client.query(Bytes.EMPTY) : client.propose(Bytes.wrap(payload));
        BiConsumer<Bytes, Throwable> answer = (_, failure) -> answered(id, failure == null);
        if (result.isDone()) {
            // A closed loop that is refused at once would recurse.
            result.whenCompleteAsync(answer, timer);
        } else {
            result.whenComplete(answer);
        }
    }

    private synchronized void answered(long id, boolean success) {
        if (!isClosed) {
            load.answered(id, success);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        timer.shutdownNow();
    }
}
