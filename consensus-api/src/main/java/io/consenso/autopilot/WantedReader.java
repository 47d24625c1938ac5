// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the wanted members on a lane of its own, because the source may block, and gives their addresses to the transport.
 * Thread-safe.
 */
final class WantedReader {
    static final int MEMBERS_MAX = 100;

    private final String name;
    private final WantedMembers source;
    private final Transport transport;
    private final Host host;
    private final AutopilotOptions options;
    private final Host.Lane lane;
    private volatile Reading last;

    /** @param sinceNanos since when the source has returned the same */
    private record Reading(
            SortedMap<PeerId, String> members, Optional<String> failure, long sinceNanos, long atNanos) {}

    WantedReader(String name, WantedMembers source, Node node, AutopilotOptions options) {
        this.name = name;
        this.source = source;
        this.options = options;
        transport = node.transport();
        host = node.host();
        lane = host.lane(name + "-wanted-members");
        long now = host.nanoTime();
        last = new Reading(Collections.emptySortedMap(), Optional.of("the source has not answered yet"), now, now);
    }

    void start() {
        new Repetition(name, lane, options.interval(), this::read).start();
    }

    /** Returns a future that completes after a read that begins after this call. */
    CompletableFuture<Wanted> readNow() {
        CompletableFuture<Wanted> result = new CompletableFuture<>();
        lane.defer(() -> {
            read();
            result.complete(get());
        });
        return result;
    }

    private void read() {
        Reading before = last;
        // The result may be as old as the call, if the source blocks or the process is paused.
        long began = host.nanoTime();
        try {
            SortedMap<PeerId, String> members = checked(source.read());
            connect(members, before);
            boolean isSame = before.failure().isEmpty() && members.equals(before.members());
            last = new Reading(members, Optional.empty(), isSame ? before.sinceNanos() : host.nanoTime(), began);
        } catch (Throwable e) {
            last = new Reading(before.members(), Optional.of(ForeignText.reason(e)), began, began);
        }
    }

    private static SortedMap<PeerId, String> checked(Map<PeerId, String> read) {
        if (read.isEmpty() || read.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "there are " + read.size() + ", but 1 to " + MEMBERS_MAX + " are allowed");
        }
        SortedMap<PeerId, String> members = new TreeMap<>();
        read.forEach((peer, address) -> members.put(peer, address.strip()));
        if (Set.copyOf(members.values()).size() < members.size()) {
            throw new IllegalArgumentException("two of them have the same address: " + members);
        }
        return Collections.unmodifiableSortedMap(members);
    }

    /** After a failure, the transport may have some addresses of a list that it has refused. */
    private void connect(SortedMap<PeerId, String> members, Reading before) {
        members.forEach((peer, address) -> {
            if (before.failure().isPresent() || !address.equals(before.members().get(peer))) {
                transport.connect(peer, address);
            }
        });
    }

    Wanted get() {
        Reading reading = last;
        boolean hangs = host.nanoTime() - reading.atNanos() > options.patienceNanos();
        Optional<String> failure = hangs ? Optional.of("the source does not answer") : reading.failure();
        boolean isSettled = failure.isEmpty() && reading.atNanos() - reading.sinceNanos() >= options.settleNanos();
        return new Wanted(reading.members(), failure, isSettled);
    }

    /** Does not wait for a source that blocks. */
    void close() {
        lane.close(0);
    }
}
