// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import io.consenso.examples.etcd.watch.WatchStream;
import io.consenso.examples.etcd.watch.Watches;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ServerCall;

/** A call of {@code Watch}. It goes on after the last request. */
final class WatchCall extends Call<WatchRequest, WatchResponse> implements WatchStream.Output {
    private static final int REQUESTS_AHEAD = 16;

    private final Watches watches;
    private final Cluster cluster;
    private final WatchStream stream;

    WatchCall(ServerCall<WatchRequest, WatchResponse> call, Watches watches, Cluster cluster) {
        super(call);
        this.watches = watches;
        this.cluster = cluster;
        stream = watches.open(this);
        request(REQUESTS_AHEAD);
    }

    @Override
    public void onMessage(WatchRequest request) {
        stream.receive(request);
    }

    @Override
    public void onReady() {
        watches.wake();
    }

    @Override
    public void send(WatchResponse.Builder response) {
        respond(response.setHeader(cluster.complete(response.getHeader())).build());
    }

    @Override
    public void handled() {
        request(1);
    }

    @Override
    void release() {
        stream.close();
    }
}
