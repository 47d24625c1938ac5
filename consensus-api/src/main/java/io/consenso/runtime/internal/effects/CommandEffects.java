// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.effects;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.ReplicatedState;
import io.consenso.Version;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.timer.GroupTimers;
import io.consenso.runtime.internal.timer.Timer;
import io.consenso.runtime.internal.timer.TimerManifest;
import io.consenso.runtime.internal.timer.Timers;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of each call of the state machine, and makes them part of the timers, the feed and the digest if
 * the call returns. Apply lane only.
 */
public final class CommandEffects implements Effects {
    private static final int EVENT_OVERHEAD_BYTES = 32;

    private final Style style;
    private final Feed feed;
    private final Outcomes outcomes;
    private final Timers timers;
    private final @Nullable TimerManifest manifest;
    private final ReplicatedState state;
    private final LongSupplier logMillis;
    private final Host host;
    private Version version = Version.FIRST;

    /** Null unless timers and events belong on disk. They move there when the next entry begins. */
    private @Nullable ReservedRows rows;

    private boolean isMoveDue;

    // Of the current entry.
    private long index;
    private int eventCount;
    private boolean hasLogTime;

    // Of the current call.
    private @Nullable Thread caller;
    private final List<Bytes> events = new ArrayList<>();
    private long eventBytes;
    private boolean hasLease;
    private boolean hasTimers;

    CommandEffects(
            Host host,
            ReplicationStyle replication,
            Feed feed,
            Outcomes outcomes,
            GroupTimers timers,
            LongSupplier logMillis) {
        this.host = host;
        this.timers = timers.timers();
        manifest = timers.manifest();
        this.logMillis = logMillis;
        style = replication.style();
        state = replication.state();
        this.feed = feed;
        this.outcomes = outcomes;
    }

    Feed feed() {
        return feed;
    }

    /** Sets the version of the group at the applied position. */
    void onVersion(Version group) {
        version = group;
        rows = EffectsDisk.at(group, state).orElse(null);
        isMoveDue = true;
        hasLogTime = false;
    }

    void beginEntry(long entryIndex, @Nullable LeaseStamp lease) {
        index = entryIndex;
        eventCount = 0;
        hasLogTime = true;
        if (isMoveDue && rows != null) {
            timers.moveTo(rows);
            feed.moveTo(rows);
        }
        isMoveDue = false;
        feed.dropExpired(logMillis.getAsLong());
        timers.beginEntry(lease);
    }

    /** Returns how many events the current entry has emitted. */
    int eventCount() {
        return eventCount;
    }

    /** Allows effects on this thread until {@link #end}. */
    public void begin() {
        caller = Thread.currentThread();
    }

    /** Keeps or discards the effects of the call. */
    public void end(boolean hasReturned) {
        caller = null;
        if (hasTimers) {
            hasTimers = false;
            timers.endCall(hasReturned);
        }
        if (!hasReturned) {
            outcomes.calls().discard();
        } else if (!events.isEmpty()) {
            feed.add(index, eventCount, events, eventMillis());
            eventCount += events.size();
        }
        if (hasReturned && hasLease) {
            timers.leaseBegan();
        }
        hasLease = false;
        events.clear();
        eventBytes = 0;
    }

    /** An entry with a version does not advance the log time. With an old time, the retention would drop its events early. */
    private long eventMillis() {
        return hasLogTime ? logMillis.getAsLong() : Math.max(logMillis.getAsLong(), host.wallMillis());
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
        put(timers.create(stored, atMillis, command));
        outcomes.calls().timerSet(stored, atMillis, command);
    }

    @Override
    public void scheduleLease(String name, long leaseMillis, Bytes command) {
        requireTimers();
        if (LegacyRule.NO_LEASE_TIMERS.appliesTo(version)) {
            // This text is part of the outcome of a command in an old log, so it must not change.
            throw new ConsensusException.Rejected(
                    "a lease timer needs version 4 of the library, but the group has version " + version.library()
                            + "; start all members with this build, and set no lower libraryVersion");
        }
        String stored = Timers.storedName(name);
        put(timers.createLease(stored, leaseMillis, command));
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
        hasTimers = true;
        boolean wasSet = timers.remove(stored);
        outcomes.calls().timerCancelled(stored, wasSet);
        return wasSet;
    }

    private void put(Timer timer) {
        hasTimers = true;
        timers.put(timer);
        if (manifest != null) {
            manifest.add(timer);
        }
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
        if (manifest != null) {
            manifest.capture(header);
        }
        header.setFeed(feed.capture());
    }

    void restore(SnapshotHeader header, long snapshotIndex) {
        rows = EffectsDisk.at(version, state).orElse(null);
        timers.restore(header, rows);
        if (manifest != null) {
            manifest.restore(header);
        }
        feed.restore(header, snapshotIndex, rows);
    }

    /** Passes on what a check of the state digests besides the state machine. */
    public void digestible(Consumer<ReplicatedState.Snapshot> parts) {
        if (!LegacyRule.EFFECTS_IN_HEAP.appliesTo(version)) {
            parts.accept(timers.digestible());
            feed.digestible().ifPresent(parts);
        }
    }
}
