// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.Version;
import io.consenso.runtime.internal.digest.Outcomes;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.time.Timer;
import io.consenso.runtime.internal.time.Timers;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.Style;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of each call of the state machine, and makes them part of the timers, the feed and the digest if
 * the call returns. Apply lane only.
 */
final class CommandEffects implements Effects {
    private static final int EVENT_OVERHEAD_BYTES = 32;

    private final Style style;
    private final Feed feed;
    private final Outcomes outcomes;
    private final Timers timers;
    private Version version = Version.FIRST;

    // Of the current entry.
    private long index;
    private int eventCount;

    // Of the current call.
    private @Nullable Thread caller;
    private final List<Bytes> events = new ArrayList<>();
    private long eventBytes;
    private boolean hasLease;
    private final ArrayDeque<Runnable> undo = new ArrayDeque<>();

    CommandEffects(Style style, Feed feed, Outcomes outcomes, Timers timers) {
        this.timers = timers;
        this.style = style;
        this.feed = feed;
        this.outcomes = outcomes;
    }

    Feed feed() {
        return feed;
    }

    /** Sets the version of the group at the applied position. */
    void follow(Version group) {
        version = group;
    }

    void beginEntry(long entryIndex, @Nullable LeaseStamp lease) {
        index = entryIndex;
        eventCount = 0;
        timers.beginEntry(lease);
    }

    /** Returns how many events the current entry has emitted. */
    int eventCount() {
        return eventCount;
    }

    /** Allows effects on this thread until {@link #end}. */
    void begin() {
        caller = Thread.currentThread();
    }

    /** Keeps or discards the effects of the call. */
    void end(boolean hasReturned) {
        caller = null;
        if (!hasReturned) {
            undo.forEach(Runnable::run);
            outcomes.calls().discard();
        } else if (!events.isEmpty()) {
            feed.add(index, eventCount, events);
            eventCount += events.size();
        }
        if (hasReturned && hasLease) {
            timers.leaseBegan();
        }
        hasLease = false;
        events.clear();
        eventBytes = 0;
        undo.clear();
    }

    @Override
    public void emit(Bytes event) {
        requireCall();
        if (event.length() > BYTES_MAX) {
            throw new ConsensusException.Rejected("an event has " + event.length() + " bytes; at most " + BYTES_MAX);
        } else if (eventBytes + event.length() + EVENT_OVERHEAD_BYTES > COMMAND_EVENT_BYTES_MAX) {
            throw new ConsensusException.Rejected(
                    "the events of a command exceed " + COMMAND_EVENT_BYTES_MAX + " bytes");
        }
        events.add(event);
        eventBytes += event.length() + EVENT_OVERHEAD_BYTES;
        outcomes.calls().event(event);
    }

    @Override
    public void schedule(String name, long atMillis, Bytes command) {
        requireTimers();
        String stored = Timers.storedName(name);
        put(stored, timers.create(stored, atMillis, command));
        outcomes.calls().timerSet(stored, atMillis, command);
    }

    @Override
    public void scheduleLease(String name, long leaseMillis, Bytes command) {
        requireTimers();
        if (!Format.LEASE_TIMERS.isPartOf(version)) {
            throw new ConsensusException.Rejected(
                    "a lease timer needs version 4 of the library, but the group has version " + version.library()
                            + "; start all members with this build, and set no lower libraryVersion");
        }
        String stored = Timers.storedName(name);
        put(stored, timers.createLease(stored, leaseMillis, command));
        hasLease = true;
        outcomes.calls().leaseSet(stored, leaseMillis, command);
    }

    private void requireTimers() {
        requireCall();
        if (style != Style.ACTIVE) {
            throw new UnsupportedOperationException("only a StateMachine can set timers");
        }
    }

    @Override
    public boolean cancel(String name) {
        requireCall();
        String stored = Timers.storedName(name);
        boolean wasSet = put(stored, null);
        outcomes.calls().timerCancelled(stored, wasSet);
        return wasSet;
    }

    private boolean put(String name, @Nullable Timer timer) {
        Timer former = timers.put(name, timer);
        undo.push(() -> timers.put(name, former));
        return former != null;
    }

    @Override
    public void digest(Bytes change) {
        if (isInCall()) {
            outcomes.calls().change(change);
        }
    }

    @Override
    public void digestRow(String table, Bytes key, @Nullable Bytes value) {
        if (isInCall()) {
            outcomes.calls().row(table, key, value);
        }
    }

    private boolean isInCall() {
        return Thread.currentThread().equals(caller);
    }

    private void requireCall() {
        if (!isInCall()) {
            throw new IllegalStateException("effects are allowed only while the replica applies a command");
        }
    }

    void capture(SnapshotHeader.Builder header) {
        timers.capture(header);
        header.setFeed(feed.capture());
    }

    void restore(SnapshotHeader header, long snapshotIndex) {
        timers.restore(header);
        feed.restore(header.hasFeed() ? Optional.of(header.getFeed()) : Optional.empty(), snapshotIndex);
    }
}
