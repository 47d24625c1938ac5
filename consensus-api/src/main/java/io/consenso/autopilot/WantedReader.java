// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Reads one source of wanted members for the autopilots that share it, and gives their addresses to the transport. It has a
 * lane of its own, because the source may block. Thread-safe.
 */
final class WantedReader {
    static final int MEMBERS_MAX = 100;

    private static final long QUICK_NANOS = Duration.ofMillis(1).toNanos();

    private final WantedMembers source;
    private final Optional<ApprovedMembers> announcing;
    private final Transport transport;
    private final Host host;
    private final AutopilotOptions options;
    private final Host.Lane lane;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Reading last;
    private volatile boolean isQuick;

    /** A copy of the last result. For an immutable map, that is the map itself. Only the thread that reads uses it. */
    private Map<PeerId, String> lastResult = Map.of();

    // Guarded by this.
    private boolean isReading;
    private boolean isClosed;

    /** Completes after the next read that begins. */
    private @Nullable CompletableFuture<Boolean> requested;

    /** @param sinceNanos since when the source has returned the same */
    private record Reading(
            SortedMap<PeerId, String> members, Optional<String> failure, long sinceNanos, long atNanos) {}

    WantedReader(String name, WantedMembers source, Node node, AutopilotOptions options) {
        this.source = source;
        this.options = options;
        announcing = source instanceof ApprovedMembers approving ? Optional.of(approving) : Optional.empty();
        transport = node.transport();
        host = node.host();
        lane = host.lane(name + "-wanted-members");
        long now = host.nanoTime();
        last = new Reading(Collections.emptySortedMap(), Optional.of("the source has not answered yet"), now, now);
    }

    /** Runs the task when the list changes, and when it has settled. */
    void addListener(Runnable onChange) {
        listeners.add(onChange);
        announcing.ifPresent(approving -> approving.onChange(() -> {
            var _ = readNow();
        }));
        var _ = readNow();
        PeriodicTask.after(lane, options.settleNanos(), () -> readThen(onChange));
    }

    void removeListener(Runnable onChange) {
        listeners.remove(onChange);
    }

    private void readThen(Runnable task) {
        var _ = readNow().thenRun(task);
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Returns a future that completes after a read that begins after this call. */
    CompletableFuture<Boolean> readNow() {
        CompletableFuture<Boolean> result;
        synchronized (this) {
            result = requested == null ? new CompletableFuture<>() : requested;
            requested = result;
        }
        // Also for an earlier request, whose task may have found no memory.
        lane.defer(this::readIfRequested);
        return result;
    }

    private void readIfRequested() {
        if (isRequested()) {
            read();
        }
    }

    private synchronized boolean isRequested() {
        return requested != null;
    }

    /** Returns whether the source must be read in each interval, because it does not announce its changes. */
    boolean isPolled() {
        return announcing.isEmpty();
    }

    /** Makes up for a read that has failed or came too early, if no poll does. Call it regularly. */
    void resume(Wanted known) {
        if (!isPolled() && !(isQuick && known.isSettled())) {
            readApart();
        }
    }

    /** Returns whether the last read has ended, and has not blocked. */
    boolean isQuick() {
        return isQuick;
    }

    /** Reads on the lane of this source, unless a read is in progress. */
    void readApart() {
        synchronized (this) {
            if (isReading) {
                return;
            }
        }
        var _ = readNow();
    }

    /** Reads on the calling thread, unless a read is in progress. */
    void read() {
        CompletableFuture<Boolean> result;
        synchronized (this) {
            if (isReading || isClosed) {
                return;
            }
            isReading = true;
            result = requested;
            requested = null;
        }
        try {
            update();
        } finally {
            if (endRead()) {
                lane.defer(this::readIfRequested);
            }
            if (result != null) {
                result.complete(true);
            }
        }
    }

    /** Returns whether another read was requested meanwhile. */
    private synchronized boolean endRead() {
        isReading = false;
        return requested != null;
    }

    private void update() {
        Reading before = last;
        isQuick = false;
        // The result may be as old as the call, if the source blocks or the process is paused.
        long began = host.nanoTime();
        Reading after = next(before, began);
        last = after;
        isQuick = host.nanoTime() - began < QUICK_NANOS;
        if (!after.failure().equals(before.failure()) || !after.members().equals(before.members())) {
            notifyListeners();
            settle(after);
        }
    }

    /** Skips the extra read if the source has changed again, so that such reads cause no further ones. */
    private void settle(Reading changed) {
        PeriodicTask.after(lane, options.settleNanos(), () -> {
            if (last.failure().isEmpty() && last.sinceNanos() == changed.sinceNanos()) {
                readThen(this::notifyListeners);
            }
        });
    }

    private Reading next(Reading before, long began) {
        try {
            Map<PeerId, String> read = source.read();
            boolean wasValid = before.failure().isEmpty();
            SortedMap<PeerId, String> members = before.members();
            if (!wasValid || !lastResult.equals(read)) {
                lastResult = Map.copyOf(read);
                members = checked(lastResult);
            }
            if (wasValid && members.equals(before.members())) {
                return new Reading(before.members(), Optional.empty(), before.sinceNanos(), began);
            }
            connect(members, before);
            return new Reading(members, Optional.empty(), host.nanoTime(), began);
        } catch (Throwable e) {
            return new Reading(before.members(), Optional.of(ForeignText.reason(e)), began, began);
        }
    }

    private static SortedMap<PeerId, String> checked(Map<PeerId, String> read) {
        if (read.isEmpty() || read.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "there are " + read.size() + ", but 1 to " + MEMBERS_MAX + " are allowed");
        }
        SortedMap<PeerId, String> members = new TreeMap<>();
        read.forEach((peer, address) ->
                members.put(peer, Addresses.isStandby(address) ? Addresses.asStandby(address) : address.strip()));
        if (members.values().stream().map(Addresses::withoutRole).distinct().count() < members.size()) {
            throw new IllegalArgumentException("two of them have the same address: " + members);
        }
        Wanted.requireVoter(members);
        return Collections.unmodifiableSortedMap(members);
    }

    /** After a failure, the transport may have some addresses of a list that it has refused. */
    private void connect(SortedMap<PeerId, String> members, Reading before) {
        members.forEach((peer, address) -> {
            if (before.failure().isPresent() || !address.equals(before.members().get(peer))) {
                transport.connect(peer, Addresses.withoutRole(address));
            }
        });
    }

    /** @param startNanos no list counts as older. An autopilot that starts must give an existing group time to reach it */
    Wanted get(long startNanos) {
        Reading reading = last;
        boolean hangs = isPolled() && host.nanoTime() - reading.atNanos() > options.graceNanos();
        Optional<String> failure = hangs ? Optional.of("the source does not answer") : reading.failure();
        long sameNanos = Math.min(reading.atNanos() - reading.sinceNanos(), reading.atNanos() - startNanos);
        boolean isSettled = failure.isEmpty() && sameNanos >= options.settleNanos();
        return new Wanted(reading.members(), failure, isSettled);
    }

    /** Does not wait for a source that blocks. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        lane.close(0);
    }
}
