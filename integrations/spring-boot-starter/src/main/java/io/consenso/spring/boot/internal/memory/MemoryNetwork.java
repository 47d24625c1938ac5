// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.memory;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Carries frames between the members in one process. One of them can be cut off. Thread-safe. */
public final class MemoryNetwork implements AutoCloseable {
    private static final int WAITING_FRAMES_MAX = 65_536;

    private final Set<PeerId> members;
    private final Map<Inbox, Transport.Receiver> receivers = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor delivery = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_FRAMES_MAX),
            Surroundings.library().threads("consenso-memory-network"),
            new ThreadPoolExecutor.DiscardPolicy());
    private volatile @Nullable PeerId disconnected;

    private record Inbox(PeerId member, String group) {}

    public MemoryNetwork(List<PeerId> members) {
        this.members = Set.copyOf(members);
    }

    public Transport transport(PeerId self) {
        return new Endpoint(self);
    }

    public void disconnect(PeerId member) {
        disconnected = member;
        notifyEnds(member, Transport.Receiver::onDisconnect);
    }

    public void reconnect() {
        PeerId member = disconnected;
        disconnected = null;
        if (member != null) {
            notifyEnds(member, Transport.Receiver::onConnect);
        }
    }

    /** Tells both ends of each connection of a member. */
    private void notifyEnds(PeerId member, BiConsumer<Transport.Receiver, PeerId> event) {
        receivers.forEach((inbox, receiver) -> members.stream()
                .filter(peer -> inbox.member().equals(member) != peer.equals(member))
                .forEach(peer -> delivery.execute(() -> event.accept(receiver, peer))));
    }

    @Override
    public void close() {
        delivery.shutdownNow();
    }

    private final class Endpoint implements Transport {
        private final PeerId self;

        Endpoint(PeerId self) {
            this.self = self;
        }

        @Override
        public PeerId self() {
            return self;
        }

        @Override
        public String address() {
            return "memory:" + self;
        }

        @Override
        public Set<PeerId> peers() {
            return members;
        }

        @Override
        public void connect(PeerId peer, String address) {}

        @Override
        public void subscribe(String group, Receiver receiver) {
            if (receivers.putIfAbsent(new Inbox(self, group), receiver) != null) {
                throw new IllegalStateException("the group '" + group + "' already has a receiver");
            }
        }

        @Override
        public void unsubscribe(String group) {
            receivers.remove(new Inbox(self, group));
        }

        @Override
        public void send(String group, PeerId to, Frame frame) {
            Receiver receiver = receivers.get(new Inbox(to, group));
            if (receiver != null && !to.equals(self)) {
                Bytes bytes = frame.toBytes();
                delivery.execute(() -> {
                    if (!self.equals(disconnected) && !to.equals(disconnected)) {
                        receiver.onFrame(self, bytes);
                    }
                });
            }
        }

        @Override
        public void close() {
            receivers.keySet().removeIf(inbox -> inbox.member().equals(self));
        }
    }
}
