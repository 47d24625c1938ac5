// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.WantedList;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reads the wanted members on a lane of its own, because the source may block, and connects to them. Thread-safe. */
final class ListReader {
    private static final int NODES_MAX = 1_000;

    private final Settings settings;
    private final WantedMembers source;
    private final Transport transport;
    private final Host host;
    private final Host.Lane lane;
    private final Consumer<PeerId> onNode;
    private volatile Reading last;

    /** @param sinceNanos since when the source has returned the same */
    private record Reading(
            SortedMap<String, String> members, long digest, Optional<String> failure, long sinceNanos, long atNanos) {}

    /** @param onNode is told each node that enters the list */
    ListReader(Settings settings, WantedMembers source, Node node, Consumer<PeerId> onNode) {
        this.settings = settings;
        this.source = source;
        this.onNode = onNode;
        transport = node.transport();
        host = node.host();
        lane = Surroundings.capture().around(host.lane(settings.names().set() + "-wanted-members"));
        long nowNanos = host.nanoTime();
        last = new Reading(
                Collections.emptySortedMap(), 0, Optional.of("the source has not answered yet"), nowNanos, nowNanos);
    }

    void start() {
        Lanes.repeat(lane, settings.intervalNanos(), this::read);
    }

    /** Returns a future that completes after a read that begins after this call. */
    CompletableFuture<Boolean> readNow() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        lane.defer(() -> {
            read();
            done.complete(true);
        });
        return done;
    }

    private void read() {
        Reading before = last;
        long beganNanos = host.nanoTime();
        try {
            SortedMap<String, String> members = checked(source.read());
            if (before.failure().isEmpty() && members.equals(before.members())) {
                last = new Reading(
                        before.members(), before.digest(), Optional.empty(), before.sinceNanos(), beganNanos);
            } else {
                members.forEach((id, address) -> transport.connect(PeerId.of(id), address));
                members.keySet().forEach(id -> onNode.accept(PeerId.of(id)));
                last = new Reading(members, digest(members), Optional.empty(), host.nanoTime(), beganNanos);
            }
        } catch (Throwable e) {
            last = new Reading(before.members(), 0, Optional.of(ForeignText.reason(e)), beganNanos, beganNanos);
        }
    }

    static void requireNoStandby(Map<PeerId, String> members) {
        if (members.values().stream().anyMatch(Addresses::isStandby)) {
            throw new IllegalArgumentException("partitions cannot have stand-bys; use an archive for a second site");
        }
    }

    private static SortedMap<String, String> checked(Map<PeerId, String> read) {
        if (read.isEmpty() || read.size() > NODES_MAX) {
            throw new IllegalArgumentException("there are " + read.size() + ", but 1 to " + NODES_MAX + " are allowed");
        }
        requireNoStandby(read);
        SortedMap<String, String> members = new TreeMap<>();
        read.forEach((peer, address) -> members.put(peer.value(), address.strip()));
        if (Set.copyOf(members.values()).size() < members.size()) {
            throw new IllegalArgumentException("two of them have the same address: " + members);
        }
        return Collections.unmodifiableSortedMap(members);
    }

    /** FNV-1a. All builds must compute the same. */
    private static long digest(SortedMap<String, String> members) {
        long hash = 0xCBF29CE484222325L;
        for (Map.Entry<String, String> member : members.entrySet()) {
            for (byte each : Bytes.ofUtf8(member.getKey() + "=" + member.getValue() + "\n")
                    .toArray()) {
                hash = (hash ^ (each & 0xFF)) * 0x100000001B3L;
            }
        }
        return hash | 1;
    }

    WantedList get() {
        Reading reading = last;
        if (host.nanoTime() - reading.atNanos() > settings.graceNanos()) {
            return new WantedList(reading.members(), 0, Optional.of("the source does not answer"), false);
        }
        boolean isSettled =
                reading.failure().isEmpty() && reading.atNanos() - reading.sinceNanos() >= settings.settleNanos();
        return new WantedList(reading.members(), reading.digest(), reading.failure(), isSettled);
    }

    /** Does not wait for a source that blocks. */
    void close() {
        lane.close(0);
    }
}
