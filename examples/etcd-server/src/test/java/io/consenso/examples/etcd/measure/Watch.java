// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One watcher on one member. It notes when each response has arrived. */
final class Watch implements StreamObserver<WatchResponse>, AutoCloseable {
    record Arrival(WatchResponse response, long nanos) {}

    private final BlockingQueue<CompletableFuture<Arrival>> arrivals = new LinkedBlockingQueue<>();
    private final StreamObserver<WatchRequest> requests;

    /** Returns when the member has created the watcher. */
    Watch(ManagedChannel channel, WatchCreateRequest.Builder request)
            throws InterruptedException, ExecutionException, TimeoutException {
        requests = WatchGrpc.newStub(channel).watch(this);
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
        next();
    }

    Arrival next() throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Arrival> arrival = arrivals.poll(5, TimeUnit.MINUTES);
        if (arrival == null) {
            throw new TimeoutException("a watcher gets no response");
        }
        return arrival.get();
    }

    @Override
    public void onNext(WatchResponse response) {
        if (response.getCanceled()) {
            onError(new IllegalStateException("a watcher is cancelled: " + response));
        } else {
            arrivals.add(CompletableFuture.completedFuture(new Arrival(response, System.nanoTime())));
        }
    }

    @Override
    public void onError(Throwable failure) {
        arrivals.add(CompletableFuture.failedFuture(failure));
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("a stream of watches has ended"));
    }

    @Override
    public void close() {
        requests.onError(Status.CANCELLED.asException());
    }
}
