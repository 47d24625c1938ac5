// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import com.google.protobuf.Message;
import io.consenso.examples.etcd.store.EtcdError;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * A call with one request and one response. All responses share some memory until they are sent. Each may take at most
 * half of what the others leave, so large ones cannot make a small one fail.
 */
final class UnaryCall<Q, R extends Message> extends Call<Q, R> {
    /** Computes a response. A read reports how its size changes, and ends if that throws. */
    interface Handler<Q> {
        CompletableFuture<? extends Message> answer(Q request, LongConsumer responseBytes);
    }

    private final Handler<Q> handler;
    private final UnaryOperator<R> completeHeader;
    private final AtomicLong bytesLeft;
    private boolean hasRequest;

    /** Guards the next two fields. The event loop must not wait for the lock of the call. */
    private final Object lock = new Object();

    private long bytes;
    private boolean isReleased;

    UnaryCall(ServerCall<Q, R> call, Handler<Q> handler, UnaryOperator<R> completeHeader, AtomicLong bytesLeft) {
        super(call);
        this.handler = handler;
        this.completeHeader = completeHeader;
        this.bytesLeft = bytesLeft;
        request(1);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the last stage handles each failure
    public void onMessage(Q request) {
        hasRequest = true;
        handler.answer(request, growth -> grow(growth, EtcdError.RESPONSE_TOO_LARGE))
                .thenAccept(this::finish)
                .exceptionally(failure -> {
                    release();
                    fail(failure);
                    return null;
                });
    }

    @SuppressWarnings("unchecked") // a request has one kind of response
    private void finish(Message answer) {
        R response = completeHeader.apply((R) answer);
        int size = response.getSerializedSize();
        synchronized (lock) {
            // A write is applied by now, so no other error would be true.
            grow(Math.max(0, size - bytes), EtcdError.TIMEOUT);
        }
        respond(response);
        end(Status.OK);
    }

    @Override
    public void onHalfClose() {
        if (!hasRequest) {
            end(Status.INTERNAL.withDescription("the call has no request"));
        }
    }

    /** Counts a change of the response. Throws if it does not fit, or if its client is gone. */
    private void grow(long growth, EtcdError otherwise) {
        synchronized (lock) {
            long needed = growth > 0 ? bytes + 2 * growth : 0;
            if (isReleased || bytesLeft.getAndUpdate(left -> left < needed ? left : left - growth) < needed) {
                throw otherwise.rejection();
            }
            bytes += growth;
        }
    }

    @Override
    void release() {
        synchronized (lock) {
            bytesLeft.addAndGet(bytes);
            bytes = 0;
            isReleased = true;
        }
    }
}
