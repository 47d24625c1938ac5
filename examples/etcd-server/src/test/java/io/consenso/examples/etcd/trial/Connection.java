// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import io.consenso.examples.etcd.store.EtcdError;
import io.consenso.examples.etcd.watch.WatchStream;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * One call of {@code Watch}, with flow control as in gRPC: it takes every response, but is ready only while few bytes wait.
 * It draws no number from a shared generator, because a round serves its streams in any order.
 */
public final class Connection implements WatchStream.Output {
    private final SimulatedEtcd etcd;
    private final Server server;
    private final WatchClient client;
    private final int windowBytes;
    private final WatchStream stream;
    private final Queue<WatchRequest> requests = new ArrayDeque<>();
    private final Queue<WatchResponse> responses = new ArrayDeque<>();

    /** For each watch that is not created yet: the newest revision that the server had told a client before it. */
    private final Queue<Long> answeredBefore = new ArrayDeque<>();

    private Runnable afterSend = () -> {};
    private long bytes;
    private long polls;
    private long sent;
    private boolean isClosed;

    Connection(SimulatedEtcd etcd, Server server, WatchClient client, int windowBytes) {
        this.etcd = etcd;
        this.server = server;
        this.client = client;
        this.windowBytes = windowBytes;
        stream = server.watches.open(this);
        server.connections.add(this);
    }

    void request(WatchRequest request) {
        requests.add(request);
        server.execute(() -> {
            WatchRequest first = requests.remove();
            if (first.hasCreateRequest()) {
                answeredBefore.add(server.answered);
            }
            stream.receive(first);
        });
    }

    /** Takes the next response, if there is one. */
    Optional<WatchResponse> read() {
        Optional<WatchResponse> response = Optional.ofNullable(responses.poll());
        boolean wasFull = bytes >= windowBytes;
        bytes -= response.map(WatchResponse::getSerializedSize).orElse(0);
        if (wasFull && bytes < windowBytes) {
            server.execute(server.watches::wake);
        }
        return response;
    }

    boolean hasLeader() {
        return server.hasLeader();
    }

    void close() {
        if (!isClosed) {
            isClosed = true;
            responses.clear();
            server.connections.remove(this);
            server.execute(stream::close);
            client.disconnected();
        }
    }

    /** Returns the bytes of the responses that the client has not read. */
    public long unreadBytes() {
        return bytes;
    }

    /** Returns how often a round has looked at this connection. */
    public long polls() {
        return polls;
    }

    /** Returns the number of responses so far. */
    public long sent() {
        return sent;
    }

    /** Returns the server's side. */
    public WatchStream stream() {
        return stream;
    }

    /** Runs an action within the round that sends the next response. */
    public void afterNextSend(Runnable action) {
        afterSend = action;
    }

    @Override
    public boolean isReady() {
        polls++;
        return !isClosed && bytes < windowBytes;
    }

    @Override
    public void send(WatchResponse.Builder builder) {
        if (isClosed) {
            return;
        }
        WatchResponse response = builder.build();
        if (response.getCreated()) {
            long answered = answeredBefore.remove();
            etcd.findings.require(
                    response.getHeader().getRevision() >= answered,
                    () -> "a watch begins in front of revision " + answered + ", which its member had answered: "
                            + response);
        }
        responses.add(response);
        sent++;
        bytes += response.getSerializedSize();
        etcd.findings.countIf(bytes >= windowBytes, Case.STREAM_FULL);
        client.readSoon();
        Runnable action = afterSend;
        afterSend = () -> {};
        action.run();
    }

    @Override
    public void handled() {}

    @Override
    public void fail(Throwable cause) {
        etcd.findings.require(
                EtcdError.of(cause).equals(Optional.of(EtcdError.STOPPED)), () -> "a stream fails: " + cause);
        close();
    }
}
