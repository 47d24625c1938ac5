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
import org.jspecify.annotations.Nullable;

/** The receivers of the frames, by group. Thread-safe. */
final class Receivers {
    /** The key is the encoded header, so that a frame finds its receiver without being parsed. */
    private final Map<Bytes, Subscription> byHeader = new ConcurrentHashMap<>();

    private final RateLimitedLog log;
    private volatile boolean isClosed;

    Receivers(RateLimitedLog log) {
        this.log = log;
    }

    /** The receiver of a group. */
    static final class Subscription {
        private final String group;
        private final Receiver receiver;
        private volatile boolean isEnded;

        private Subscription(String group, Receiver receiver) {
            this.group = group;
            this.receiver = receiver;
        }

        String group() {
            return group;
        }
    }

    void subscribe(String group, Receiver receiver) {
        if (byHeader.putIfAbsent(WireFormat.header(group), new Subscription(group, receiver)) != null) {
            throw new IllegalStateException("group " + group + " already has a receiver");
        }
    }

    void unsubscribe(String group) {
        Subscription removed = byHeader.remove(WireFormat.header(group));
        if (removed != null) {
            removed.isEnded = true;
        }
    }

    /** Stops all calls to receivers. */
    void close() {
        isClosed = true;
    }

    @Nullable
    Subscription find(String group) {
        return byHeader.get(WireFormat.header(group));
    }

    /** Returns the subscription whose {@link WireFormat#header} fills the first bytes of the body, if there is one. */
    @Nullable
    Subscription find(byte[] body, int headerBytes) {
        return byHeader.get(Bytes.wrap(body, 0, headerBytes));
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
        tell(group -> true, receiver -> receiver.onRefusal(peer, reason, isLasting));
    }

    void connected(PeerId peer, Predicate<String> groups) {
        tell(groups, receiver -> receiver.onConnect(peer));
    }

    void disconnected(PeerId peer, Predicate<String> groups) {
        tell(groups, receiver -> receiver.onDisconnect(peer));
    }

    private void tell(Predicate<String> groups, Consumer<Receiver> event) {
        byHeader.forEach((header, subscription) -> {
            if (!isClosed && groups.test(subscription.group)) {
                guard(subscription.group, () -> event.accept(subscription.receiver));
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
