// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.PeerId;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.Lookup;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Packet;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the nodes that hold a partition. It asks the known holders and one node of the directory. If no leader answers, it
 * asks all nodes, so it needs no directory. All answers are hints: a replica decides for itself whether it serves. Lane of
 * the channel only, unless stated otherwise.
 */
final class Locator {
    static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
    private static final long FOLLOW_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int HOLDERS_MAX = 24;

    /** After the first ones, only each such attempt asks all nodes. */
    private static final int BROADCAST_PERIOD = 4;

    private final Channel channel;
    private final Host host;
    private final Map<Integer, Search> searches = new ConcurrentHashMap<>();

    /** A transport that was given only an address knows that node under a name of its own. */
    private final Map<String, PeerId> aliases = new HashMap<>();

    private List<NodeEntry> directory = List.of();

    /** A node keeps itself here, because it always answers. */
    private Optional<PeerId> lastHeard;

    private int turn;
    private boolean isFollowing;

    Locator(Channel channel, Host host) {
        this.channel = channel;
        this.host = host;
        lastHeard = channel.isNode() ? Optional.of(channel.transport().self()) : Optional.empty();
        turn = host.random().nextInt(1 << 20);
    }

    /** Any thread. */
    Search search(int partition) {
        return searches.computeIfAbsent(partition, Search::new);
    }

    /**
     * Follows the nodes of the directory until a partition is used, whose members then report their changes. Any thread.
     */
    void followDirectoryAfter(long delayNanos) {
        channel.lane()
                .after(
                        delayNanos,
                        () -> Lanes.runLogged(() -> {
                            if (searches.isEmpty()) {
                                isFollowing = true;
                                followDirectoryAfter(FOLLOW_NANOS);
                                askAllForLayout();
                            }
                        }));
    }

    void askAllForLayout() {
        nodes().forEach(node -> channel.send(node, Packet.newBuilder().setLookup(Lookup.getDefaultInstance())));
    }

    /** Returns all nodes that the transport knows. */
    private List<PeerId> nodes() {
        PeerId self = channel.transport().self();
        return channel.transport().peers().stream()
                .filter(peer -> channel.isNode() || !peer.equals(self))
                .sorted()
                .toList();
    }

    /** Returns a node that has answered lately, or for a repetition another one each time. */
    Optional<PeerId> contact(boolean isRepetition) {
        return lastHeard.filter(_ -> !isRepetition).or(() -> next(nodes()));
    }

    private <T> Optional<T> next(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(Math.floorMod(turn++, all.size())));
    }

    private PeerId reach(NodeEntry node) {
        PeerId alias = aliases.get(node.getId());
        return alias != null ? alias : channel.connect(node);
    }

    void onDisconnect(PeerId peer) {
        aliases.values().remove(peer);
        lastHeard = lastHeard.filter(known -> !known.equals(peer));
    }

    void onLocated(PeerId from, Located answer) {
        aliases.values().remove(from);
        if (!from.value().equals(answer.getSelf())) {
            aliases.put(answer.getSelf(), from);
        }
        if (!channel.isNode()) {
            lastHeard = Optional.of(from);
        }
        if (answer.getDirectoryCount() > 0) {
            directory = answer.getDirectoryList();
        }
        if (isFollowing && searches.isEmpty()) {
            directory.forEach(this::reach);
        }
        answer.getNodesList().forEach(this::reach);
        Search search = answer.hasPartition() ? searches.get(answer.getPartition()) : null;
        if (search != null) {
            search.onAnswer(from, answer);
        }
    }

    /** The search for one partition. */
    final class Search {
        private final int partition;
        private final AtomicBoolean isResting = new AtomicBoolean(true);
        private final Set<PeerId> asked = new HashSet<>();
        private volatile List<PeerId> holders = List.of();
        private volatile Consumer<PeerId> left = _ -> {};
        private volatile long askedAtNanos;
        private boolean hasAskedDirectory;

        /** The attempts since a leader has answered. */
        private int misses;

        private Search(int partition) {
            this.partition = partition;
            askedAtNanos = host.nanoTime() - RETRY_NANOS;
        }

        /** Any thread. */
        Set<PeerId> holders() {
            return Set.copyOf(holders);
        }

        /** Sets what is told when a node says that it has no replica. Any thread. */
        void onLeft(Consumer<PeerId> listener) {
            left = listener;
        }

        /** Begins an attempt, unless the last one was a moment ago. Any thread. */
        void want() {
            if (host.nanoTime() - askedAtNanos >= RETRY_NANOS && isResting.compareAndSet(true, false)) {
                channel.lane().defer(() -> {
                    askedAtNanos = host.nanoTime();
                    isResting.set(true);
                    Lanes.runLogged(this::attempt);
                });
            }
        }

        /** Adds a member that a replica has named. Any thread. */
        void hear(NodeEntry member) {
            channel.lane().defer(() -> Lanes.runLogged(() -> add(reach(member))));
        }

        private void attempt() {
            asked.clear();
            hasAskedDirectory = false;
            misses++;
            boolean isBroad = misses > 1 && (misses < BROADCAST_PERIOD || misses % BROADCAST_PERIOD == 0);
            if (isBroad || directory.isEmpty() || channel.isNode()) {
                contact(misses > 1).ifPresent(peer -> ask(peer, isBroad && !channel.isNode()));
            }
            holders.forEach(peer -> ask(peer, false));
            askDirectory();
            if (isBroad) {
                nodes().forEach(peer -> ask(peer, false));
            }
        }

        private void askDirectory() {
            if (!hasAskedDirectory) {
                hasAskedDirectory = !directory.isEmpty();
                next(directory).ifPresent(node -> ask(reach(node), false));
            }
        }

        private void ask(PeerId peer, boolean wantsNodes) {
            if (asked.add(peer)) {
                channel.send(
                        peer,
                        Packet.newBuilder()
                                .setLookup(Lookup.newBuilder()
                                        .setPartition(partition)
                                        .setWantsNodes(wantsNodes)));
            }
        }

        private void onAnswer(PeerId from, Located answer) {
            for (NodeEntry named : answer.getHoldersList()) {
                PeerId holder = reach(named);
                add(holder);
                ask(holder, false);
            }
            if (answer.getHolding().getServes()) {
                add(from);
                misses = answer.getHolding().getLeads() ? 0 : misses;
            } else if (holders.contains(from)) {
                holders = holders.stream().filter(peer -> !peer.equals(from)).toList();
                left.accept(from);
            }
            if (holders.isEmpty()) {
                askDirectory();
            }
        }

        private void add(PeerId holder) {
            if (!holders.contains(holder)) {
                holders = Stream.concat(Stream.of(holder), holders.stream())
                        .limit(HOLDERS_MAX)
                        .toList();
            }
        }
    }
}
