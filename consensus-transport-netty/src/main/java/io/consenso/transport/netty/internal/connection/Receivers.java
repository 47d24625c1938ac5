// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Transport.Receiver;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.consenso.transport.netty.internal.wire.WireFormat;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The receivers of the frames, by group. Thread-safe. */
public final class Receivers {
    private final Map<String, Subscription> byGroup = new ConcurrentHashMap<>();
    private final HeaderTable byHeader = new HeaderTable();
    private final RateLimitedLog log;
    private volatile boolean isClosed;

    Receivers(RateLimitedLog log) {
        this.log = log;
    }

    /** The receiver of a group. */
    static final class Subscription {
        private final String group;
        private final Receiver receiver;
        private final byte[] header;
        private volatile boolean isEnded;

        Subscription(String group, Receiver receiver) {
            this.group = group;
            this.receiver = receiver;
            header = WireFormat.header(group).toArray();
        }

        String group() {
            return group;
        }

        byte[] header() {
            return header;
        }

        boolean hasHeader(byte[] body, int headerBytes) {
            return Arrays.equals(header, 0, header.length, body, 0, headerBytes);
        }
    }

    public synchronized void subscribe(String group, Receiver receiver) {
        Subscription added = new Subscription(group, receiver);
        if (byGroup.putIfAbsent(group, added) != null) {
            throw new IllegalStateException("group " + group + " already has a receiver");
        }
        byHeader.add(added);
    }

    public synchronized void unsubscribe(String group) {
        Subscription removed = byGroup.remove(group);
        if (removed != null) {
            removed.isEnded = true;
            byHeader.remove(removed);
        }
    }

    /** Stops all calls to receivers. */
    public void close() {
        isClosed = true;
    }

    @Nullable
    Subscription find(String group) {
        return byGroup.get(group);
    }

    /** Returns the subscription whose header fills the first bytes of the body. After null, look for the group. */
    @Nullable
    Subscription find(byte[] body, int headerBytes) {
        return byHeader.find(body, headerBytes);
    }

    /** What has become of a frame. */
    enum Delivery {
        TAKEN,
        POSTPONED,
        DROPPED,
        FAILED
    }

    /** Passes a frame to the receiver of the group, which may postpone it if it is from a client. */
    Delivery deliver(Subscription found, PeerId from, Bytes payload, boolean isFromClient) {
        Subscription subscription = found.isEnded ? find(found.group) : found;
        if (subscription == null || isClosed) {
            return Delivery.DROPPED;
        }
        try {
            if (isFromClient) {
                return subscription.receiver.offerFrame(from, payload) ? Delivery.TAKEN : Delivery.POSTPONED;
            }
            subscription.receiver.onFrame(from, payload);
            return Delivery.TAKEN;
        } catch (Throwable t) {
            // Catch all errors: the same connection also serves the other groups.
            log.receiverThrew(subscription.group, t);
            return Delivery.FAILED;
        }
    }

    void refused(PeerId peer, String reason, boolean isLasting) {
        tell(_ -> true, receiver -> receiver.onRefusal(peer, reason, isLasting));
    }

    void connected(PeerId peer, Predicate<String> groups) {
        tell(groups, receiver -> receiver.onConnect(peer));
    }

    void disconnected(PeerId peer, Predicate<String> groups) {
        tell(groups, receiver -> receiver.onDisconnect(peer));
    }

    private void tell(Predicate<String> groups, Consumer<Receiver> event) {
        byGroup.forEach((group, subscription) -> {
            if (!isClosed && groups.test(group)) {
                guard(group, () -> event.accept(subscription.receiver));
            }
        });
    }

    private void guard(String group, Runnable call) {
        try {
            call.run();
        } catch (Throwable t) {
            log.receiverThrew(group, t);
        }
    }
}
