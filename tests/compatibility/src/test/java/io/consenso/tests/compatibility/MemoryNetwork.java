// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Carries frames within this process. Samples contain addresses, and no test may connect to them. */
final class MemoryNetwork implements AutoCloseable {
    private final Map<Endpoint, Transport.Receiver> receivers = new ConcurrentHashMap<>();
    private final ExecutorService delivery = Executors.newSingleThreadExecutor();
    private volatile boolean isConnected;

    private record Endpoint(PeerId peer, String group) {}

    /** Starts to deliver frames. Until then, they are dropped. */
    void connect() {
        isConnected = true;
    }

    Transport transport(PeerId self, String address, Set<PeerId> peers) {
        return new MemoryTransport(self, address, peers);
    }

    /** Call it after all nodes are closed. */
    @Override
    public void close() {
        isConnected = false;
        delivery.shutdownNow();
    }

    private final class MemoryTransport implements Transport {
        private final PeerId self;
        private final String address;
        private final Set<PeerId> peers;

        MemoryTransport(PeerId self, String address, Set<PeerId> peers) {
            this.self = self;
            this.address = address;
            this.peers = Set.copyOf(peers);
        }

        @Override
        public PeerId self() {
            return self;
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public Set<PeerId> peers() {
            return peers;
        }

        @Override
        public void connect(PeerId peer, String ignored) {}

        @Override
        public void subscribe(String group, Receiver receiver) {
            receivers.put(new Endpoint(self, group), receiver);
        }

        @Override
        public void unsubscribe(String group) {
            receivers.remove(new Endpoint(self, group));
        }

        @Override
        public void send(String group, PeerId to, Frame frame) {
            Receiver receiver = receivers.get(new Endpoint(to, group));
            if (isConnected && receiver != null) {
                Bytes bytes = frame.toBytes();
                delivery.execute(() -> receiver.onFrame(self, bytes));
            }
        }

        @Override
        public int frameBytesMax() {
            return Integer.MAX_VALUE;
        }

        @Override
        public void close() {}
    }
}
