// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A call of {@code LeaseKeepAlive}. Each renewal is a command. It takes further requests only while the client reads. */
final class KeepAliveCall extends Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
    private static final int REQUESTS_AHEAD = 256;

    private final Etcd etcd;
    private final Cluster cluster;

    /** Completes when all requests so far are answered, in their order. Only the callbacks of gRPC use it. */
    private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

    private final AtomicInteger unreplaced = new AtomicInteger();

    KeepAliveCall(ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Etcd etcd, Cluster cluster) {
        super(call);
        this.etcd = etcd;
        this.cluster = cluster;
        request(REQUESTS_AHEAD);
    }

    @Override
    public void onMessage(LeaseKeepAliveRequest request) {
        answered = answered.thenAcceptBoth(etcd.answer(request, _ -> {}), (_, response) -> {
                    respond(cluster.completeHeaderOf((LeaseKeepAliveResponse) response));
                    unreplaced.incrementAndGet();
                    onReady();
                })
                .exceptionally(failure -> {
                    fail(failure);
                    return null;
                });
    }

    @Override
    public void onReady() {
        int count = isReady() ? unreplaced.getAndSet(0) : 0;
        if (count > 0) {
            request(count);
        }
    }

    @Override
    public void onHalfClose() {
        answered = answered.thenRun(() -> end(Status.OK));
    }
}
