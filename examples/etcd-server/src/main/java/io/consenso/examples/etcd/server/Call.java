// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import io.consenso.examples.etcd.store.EtcdError;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of gRPC, with one request or a stream of them. Thread-safe, unlike the call that it wraps. */
abstract class Call<Q, R> extends ServerCall.Listener<Q> {
    private static final Logger LOG = LoggerFactory.getLogger(Call.class);

    private final ServerCall<Q, R> call;
    private Runnable whenGone = () -> {};
    private boolean hasHeaders;
    private boolean isEnded;

    /** The event loop sets it without the lock, which another thread holds while it encodes a large response. */
    private volatile boolean isGone;

    Call(ServerCall<Q, R> call) {
        this.call = call;
    }

    /** Sets what runs when all is sent or the client is gone. Call it before gRPC gets this listener. */
    final void whenGone(Runnable action) {
        whenGone = action;
    }

    /** Lets so many further requests arrive. */
    final void request(int count) {
        call.request(count);
    }

    /** Returns whether the client reads the responses. */
    public final boolean isReady() {
        return call.isReady();
    }

    /** Sends a response, unless the call has ended. */
    final synchronized void respond(R response) {
        if (isEnded || isGone) {
            return;
        }
        if (!hasHeaders) {
            hasHeaders = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    /** Ends the call once, also if the client is gone: only that frees a unary response that gRPC has queued. */
    final synchronized void end(Status status) {
        if (!isEnded) {
            isEnded = true;
            call.close(status, new Metadata());
        }
    }

    /** Ends the call with etcd's error for a failure. */
    public final void fail(Throwable failure) {
        end(EtcdError.of(failure).map(EtcdError::status).orElseGet(() -> {
            LOG.warn("{} has failed", call.getMethodDescriptor().getFullMethodName(), failure);
            return Status.INTERNAL.withDescription(failure.toString());
        }));
    }

    /** Releases what the call holds, when all is sent or the client is gone. */
    void release() {}

    @Override
    public final void onCancel() {
        onComplete();
    }

    @Override
    public final void onComplete() {
        isGone = true;
        release();
        whenGone.run();
    }
}
