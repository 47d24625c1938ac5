// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Packet;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Sends the packets of one set of partitions, and passes those that arrive to a lane. Thread-safe. */
public final class Channel {
    private static final Logger LOG = ForeignText.logger(Channel.class);
    private static final long WAITING_BYTES_MAX = 16L << 20;
    private static final int PACKET_COST_BYTES = 256;
    private static final int CLIENT_FRAME_BYTES_MAX = 1 << 10;

    private final Transport transport;
    private final Host.Lane lane;
    private final Names names;
    private final boolean isNode;
    private final List<String> subscribed = new CopyOnWriteArrayList<>();
    private final AtomicLong invalid = new AtomicLong();
    private volatile Transport.@Nullable Receiver fromNodes;

    /** Runs on the lane, and never blocks. */
    public interface Handler {
        /** Throws {@link IllegalArgumentException} if the packet is invalid. */
        void onPacket(PeerId from, Packet packet);

        default void onDisconnect(PeerId peer) {}

        default void onRefusal(String reason) {}
    }

    public Channel(Transport transport, Host.Lane lane, Names names, boolean isNode) {
        this.transport = transport;
        this.lane = lane;
        this.names = names;
        this.isNode = isNode;
    }

    public Transport transport() {
        return transport;
    }

    public Host.Lane lane() {
        return lane;
    }

    public Names names() {
        return names;
    }

    public boolean isNode() {
        return isNode;
    }

    /** Throws {@link IllegalStateException} if the transport has partitions of this name, or a client of them. */
    public void listenToNodes(Handler handler) {
        Inbox inbox = new Inbox(handler, Integer.MAX_VALUE);
        try {
            transport.subscribe(names.fromNodes(), inbox);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "the partitions '" + names.set() + "' are open on this transport already", e);
        }
        subscribed.add(names.fromNodes());
        fromNodes = inbox;
    }

    /** Clients have a limit of their own, so that they cannot displace the packets of nodes. */
    public void listenToClients(Handler handler) {
        transport.subscribe(names.fromClients(), new Inbox(handler, CLIENT_FRAME_BYTES_MAX));
        subscribed.add(names.fromClients());
    }

    /** Sends a packet, also to this node itself. It may be lost. */
    public void send(PeerId to, Packet.Builder packet) {
        Bytes frame = Bytes.wrap(packet.build().toByteArray());
        Transport.Receiver own = fromNodes;
        if (isNode && own != null && to.equals(transport.self())) {
            own.onFrame(to, frame);
        } else {
            transport.send(isNode ? names.fromNodes() : names.fromClients(), to, Frame.of(frame));
        }
    }

    /** Gives the address of a node to the transport. A node keeps one that it has, because that is first-hand. */
    public PeerId connect(NodeEntry node) {
        PeerId peer = PeerId.of(node.getId());
        if (!node.getAddress().isEmpty()
                && (!isNode || transport.addressOf(peer).isEmpty())) {
            transport.connect(peer, node.getAddress());
        }
        return peer;
    }

    /** Returns a node with the address that the transport has, if any. */
    public NodeEntry entry(PeerId peer) {
        return entry(peer.value(), transport.addressOf(peer).orElse(""));
    }

    public static NodeEntry entry(String id, String address) {
        return NodeEntry.newBuilder().setId(id).setAddress(address).build();
    }

    public void close() {
        subscribed.forEach(transport::unsubscribe);
        subscribed.clear();
    }

    private final class Inbox implements Transport.Receiver {
        private final Handler handler;
        private final int frameBytesMax;
        private final AtomicLong waitingBytes = new AtomicLong();

        Inbox(Handler handler, int frameBytesMax) {
            this.handler = handler;
            this.frameBytesMax = frameBytesMax;
        }

        @Override
        public void onFrame(PeerId from, Bytes frame) {
            long bytes = (long) frame.length() + PACKET_COST_BYTES;
            if (frame.length() > frameBytesMax || waitingBytes.get() > WAITING_BYTES_MAX) {
                return;
            }
            // A transport may keep many frames in one array.
            byte[] copy = frame.toArray();
            waitingBytes.addAndGet(bytes);
            run(() -> {
                waitingBytes.addAndGet(-bytes);
                receive(from, copy);
            });
        }

        private void receive(PeerId from, byte[] frame) {
            try {
                handler.onPacket(from, Packet.parseFrom(frame));
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                long number = invalid.incrementAndGet();
                if (Long.bitCount(number) == 1) {
                    LOG.warn(
                            "{}: dropped an invalid frame from {}, number {}; logged whenever that doubles: {}",
                            names.set(),
                            from,
                            number,
                            ForeignText.reason(e));
                }
            }
        }

        @Override
        public void onDisconnect(PeerId peer) {
            run(() -> handler.onDisconnect(peer));
        }

        @Override
        public void onRefusal(PeerId peer, String reason, boolean isLasting) {
            run(() -> handler.onRefusal(reason));
        }

        private void run(Runnable task) {
            lane.defer(() -> Lanes.runLogged(task));
        }
    }
}
