// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects the replicas of a node with their clients. A transport drops frames to its own process, so this class carries
 * those of a client in that process. Thread-safe.
 */
public final class ClientAccess {
    private final PeerId self;
    private final Transport transport;
    private final Map<String, Transport.Receiver> servers = new ConcurrentHashMap<>();
    private final Map<String, Consumer<Bytes>> ownClients = new ConcurrentHashMap<>();
    private final Map<String, Predicate<PeerId>> restrictions = new ConcurrentHashMap<>();

    ClientAccess(PeerId self, Transport transport) {
        this.self = self;
        this.transport = transport;
    }

    /** Lets the next replica of the group ignore the clients that fail this test. Null withdraws the test. */
    public void restrict(String group, @Nullable Predicate<PeerId> isServed) {
        restrictions.compute(group, (_, _) -> isServed);
    }

    /**
     * Passes the frames of the clients of a group to its replica. The test of {@link #restrict} applies to
     * administrators too, because it also stops a copy whose data is outdated.
     *
     * @param servesClients whether clients are served that are no administrators
     */
    public void serve(String group, Transport.Receiver server, boolean servesClients) {
        Predicate<PeerId> isServed = restrictions.get(group);
        if (!servesClients) {
            isServed = isServed == null ? transport::isAdministrator : isServed.and(transport::isAdministrator);
        }
        Transport.Receiver receiver = isServed == null ? server : new Restricted(server, isServed);
        transport.subscribe(Transport.FROM_CLIENT + group, receiver);
        servers.put(group, receiver);
    }

    /** Returns whether the replica of the group ignores this client. */
    public boolean ignores(String group, PeerId client) {
        return servers.get(group) instanceof Restricted restricted
                && !restricted.isServed().test(client);
    }

    public void stopServing(String group) {
        servers.remove(group);
        transport.unsubscribe(Transport.FROM_CLIENT + group);
    }

    /** Sets what gets the replies to the client in this process. It must only queue them. Null drops them. */
    public void setOwnClient(String group, @Nullable Consumer<Bytes> client) {
        ownClients.compute(group, (_, _) -> client);
    }

    /** Passes a frame of the client in this process to the replica, if there is one. */
    public void request(String group, Bytes frame) {
        Transport.Receiver server = servers.get(group);
        if (server != null) {
            server.onFrame(self, frame);
        }
    }

    /** Sends a frame of a replica to a client. */
    public void reply(String group, PeerId to, Frame frame) {
        Consumer<Bytes> own = to.equals(self) ? ownClients.get(group) : null;
        if (own == null) {
            transport.send(Transport.TO_CLIENT + group, to, frame);
        } else {
            own.accept(frame.toBytes());
        }
    }

    private record Restricted(Transport.Receiver server, Predicate<PeerId> isServed) implements Transport.Receiver {
        @Override
        public void onFrame(PeerId from, Bytes frame) {
            if (isServed.test(from)) {
                server.onFrame(from, frame);
            }
        }

        @Override
        public boolean offerFrame(PeerId client, Bytes frame) {
            return !isServed.test(client) || server.offerFrame(client, frame);
        }

        @Override
        public void onDisconnect(PeerId peer) {
            server.onDisconnect(peer);
        }
    }
}
