// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Exchanges {@link Announcement}s with the other nodes, after each change and once a second. They come first-hand, so the
 * {@link Topology} needs no directory. Thread-safe, but only one thread may call {@link #tick}.
 */
public final class ClusterBus implements AutoCloseable {
    /** The transport carries it like the name of a group. */
    private static final String CHANNEL = "kv/slots";

    private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SILENCE_NANOS = Duration.ofMillis(3_500).toNanos();

    private final Transport transport;
    private final LocalCopies copies;
    private final Map<PeerId, Heard> heard = new ConcurrentHashMap<>();
    private final AtomicBoolean hasNews = new AtomicBoolean();
    private final AtomicBoolean hasNewPeer = new AtomicBoolean(true);
    private volatile Set<PeerId> wanted = Set.of();
    private volatile Topology topology;

    // Only the thread of tick.
    private Announcement own;
    private boolean hasWaitingLeader;
    private long sentNanos = System.nanoTime();

    private record Heard(Announcement announcement, long atNanos) {}

    private ClusterBus(Transport transport, Slots slots, ClusterNode self, LocalCopies copies) {
        this.transport = transport;
        this.copies = copies;
        topology = new Topology(slots, self);
        own = new Announcement(self, slots.partitions(), Fullness.ROOM, Set.of(), Map.of());
    }

    public static ClusterBus open(Transport transport, Slots slots, ClusterNode self, LocalCopies copies) {
        ClusterBus bus = new ClusterBus(transport, slots, self, copies);
        transport.subscribe(CHANNEL, bus.new Inbox());
        return bus;
    }

    /** Returns the same members, and notes them. A transport never forgets a peer, so it cannot tell which ones are gone. */
    public WantedMembers watch(WantedMembers source) {
        return () -> {
            Map<PeerId, String> members = source.read();
            wanted = Set.copyOf(members.keySet());
            return members;
        };
    }

    public Topology topology() {
        return topology;
    }

    /**
     * Sends and notes what has changed. Call it many times a second.
     *
     * @param serving returns the partitions whose copy on this node accepts requests
     */
    public void tick(Supplier<Set<Integer>> serving) {
        long nowNanos = System.nanoTime();
        copies.measure();
        boolean isDue = hasNewPeer.getAndSet(false) || nowNanos - sentNanos >= PERIOD_NANOS;
        if (copies.pollChange() || copies.fullness() != own.fullness() || hasWaitingLeader || isDue) {
            isDue |= updateOwn(serving.get());
        }
        if (isDue) {
            sentNanos = nowNanos;
            heard.values().removeIf(last -> nowNanos - last.atNanos() > SILENCE_NANOS);
            send();
        }
        if (hasNews.getAndSet(false) || isDue) {
            topology = topology.after(
                    Stream.concat(heard.values().stream().map(Heard::announcement), Stream.of(own))
                            .toList(),
                    nowNanos);
        }
    }

    /** Returns whether the announcement of this node has changed. */
    private boolean updateOwn(Set<Integer> serving) {
        Announcement before = own;
        Map<Integer, Long> led = new HashMap<>(copies.led());
        // During a start, a copy can lead before it serves. No listener is told when that ends.
        hasWaitingLeader = led.keySet().retainAll(serving);
        own = new Announcement(own.node(), own.partitions(), copies.fullness(), copies.held(), led);
        return !own.equals(before);
    }

    private void send() {
        Set<PeerId> peers = new HashSet<>(wanted.isEmpty() ? transport.peers() : wanted);
        peers.addAll(heard.keySet());
        peers.remove(transport.self());
        Bytes frame = own.encode();
        peers.forEach(peer -> transport.send(CHANNEL, peer, Frame.of(frame)));
    }

    @Override
    public void close() {
        transport.unsubscribe(CHANNEL);
    }

    private final class Inbox implements Transport.Receiver {
        /** Ignores a node with another number of partitions. The directory refuses it, and says why. */
        @Override
        public void onFrame(PeerId from, Bytes frame) {
            Announcement.decode(from, frame)
                    .filter(announcement ->
                            announcement.partitions() == topology.slots().partitions())
                    .ifPresent(announcement -> {
                        Heard before = heard.put(from, new Heard(announcement, System.nanoTime()));
                        if (before == null) {
                            hasNewPeer.set(true);
                        } else if (!before.announcement().equals(announcement)) {
                            hasNews.set(true);
                        }
                    });
        }

        @Override
        public void onConnect(PeerId peer) {
            hasNewPeer.set(true);
        }

        @Override
        public void onDisconnect(PeerId peer) {
            if (heard.remove(peer) != null) {
                hasNews.set(true);
            }
        }
    }
}
