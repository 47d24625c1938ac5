// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.PeerId;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the contract with the sockets for a JVM that has little direct memory. */
@Tag("slow")
class HeapSocketsContractTest extends NettyTransportContractTest {
    @Override
    protected Map<PeerId, Transport> create(List<PeerId> ids) throws IOException {
        Cluster cluster = new Cluster(ids);
        for (PeerId id : ids) {
            EventLoops loops = EventLoops.startInHeap(
                    1, Duration.ofNanos(200_000), new DefaultThreadFactory("consenso-transport-" + id, true));
            cluster.transports.put(
                    id,
                    NettyTransport.bind(
                            NettyOptions.builder(id, cluster.addresses).build(), Resolver.SYSTEM, loops));
        }
        cluster.awaitConnected();
        return Map.copyOf(cluster.transports);
    }
}
