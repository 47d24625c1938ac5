// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import com.google.protobuf.Message;
import io.consenso.examples.etcd.store.EtcdError;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** A call with one request and one response. The response counts against the memory of all responses until it is sent. */
final class UnaryCall<Q, R extends Message> extends Call<Q, R> implements LongConsumer {
    /** Computes a response, and reports its size while it grows. */
    interface Handler<Q> {
        CompletableFuture<? extends Message> answer(Q request, LongConsumer responseBytes);
    }

    /** Small responses do not count, so that a large one cannot make them fail. */
    private static final int FREE_BYTES = 64 << 10;

    /** The open calls divide this, or a client could fill the memory with small responses that it never reads. */
    private static final long FREE_BYTES_OF_ALL = Runtime.getRuntime().maxMemory() / 16;

    private static final AtomicInteger OPEN = new AtomicInteger();

    private final Handler<Q> handler;
    private final Cluster cluster;
    private final AtomicLong bytesLeft;
    private boolean hasRequest;
    private long bytes = -Math.min(FREE_BYTES, FREE_BYTES_OF_ALL / OPEN.incrementAndGet());
    private boolean isGone;

    UnaryCall(ServerCall<Q, R> call, Handler<Q> handler, Cluster cluster, AtomicLong bytesLeft) {
        super(call);
        this.handler = handler;
        this.cluster = cluster;
        this.bytesLeft = bytesLeft;
        request(1);
    }

    @Override
    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"
    }) // a request has one kind of response, or fails the call
    public void onMessage(Q request) {
        hasRequest = true;
        handler.answer(request, this)
                .thenAccept(response -> {
                    respond(cluster.completeHeaderOf((R) response));
                    end(Status.OK);
                })
                .exceptionally(failure -> {
                    fail(failure);
                    return null;
                });
    }

    @Override
    public void onHalfClose() {
        if (!hasRequest) {
            end(Status.INTERNAL.withDescription("the call has no request"));
        }
    }

    /** Counts a change of the response. It also ends a read whose client is gone. */
    @Override
    public synchronized void accept(long growth) {
        if (isGone) {
            throw EtcdError.TIMEOUT.rejection();
        }
        long counted = Math.max(0, bytes + growth) - Math.max(0, bytes);
        bytes += growth;
        if (counted != 0 && bytesLeft.addAndGet(-counted) < 0 && counted > 0) {
            throw EtcdError.RESPONSE_TOO_LARGE.rejection();
        }
    }

    @Override
    synchronized void onGone() {
        isGone = true;
        OPEN.decrementAndGet();
        bytesLeft.addAndGet(Math.max(0, bytes));
    }
}
