// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Transport.Receiver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The receivers of the frames, by group. Thread-safe. */
final class Receivers {
    private final Map<String, Subscription> byGroup = new ConcurrentHashMap<>();
    private final RateLimitedLog log;
    private volatile boolean isClosed;

    Receivers(RateLimitedLog log) {
        this.log = log;
    }

    /** A receiver and the encoded frame header of its group, which is encoded only once. */
    private record Subscription(Receiver receiver, Bytes header) {}

    void subscribe(String group, Receiver receiver) {
        Subscription added = new Subscription(receiver, WireFormat.header(group));
        if (byGroup.putIfAbsent(group, added) != null) {
            throw new IllegalStateException("group " + group + " already has a receiver");
        }
    }

    void unsubscribe(String group) {
        byGroup.remove(group);
    }

    /** Stops all calls to receivers. */
    void close() {
        isClosed = true;
    }

    Bytes header(String group) {
        Subscription subscription = byGroup.get(group);
        return subscription == null ? WireFormat.header(group) : subscription.header;
    }

    /** What has become of a frame. */
    enum Delivery {
        TAKEN,
        POSTPONED,
        DROPPED,
        FAILED
    }

    /** Passes a frame to the receiver of the group, which may postpone it if it is from a client. */
    Delivery deliver(String group, PeerId from, Bytes payload, boolean isFromClient) {
        Subscription subscription = byGroup.get(group);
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
            log.receiverThrew(group, t);
            return Delivery.FAILED;
        }
    }

    void refused(PeerId peer, String reason, boolean isLasting) {
        tell(group -> true, receiver -> receiver.onRefusal(peer, reason, isLasting));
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
