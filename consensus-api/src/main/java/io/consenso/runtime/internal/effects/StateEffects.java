// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.effects;

import io.consenso.ConsensusException;
import io.consenso.EffectSource;
import io.consenso.Version;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.feed.Consumers;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.feed.SpaceWatch;
import io.consenso.runtime.internal.feed.Subscriptions;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.timer.GroupTimers;
import io.consenso.runtime.internal.timer.Timer;
import io.consenso.runtime.internal.timer.Timers;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The timers and events of a state machine, as a part of the state. If the state machine is no {@link EffectSource}, this
 * part only refuses snapshots that have any. Any thread may ask for its parts.
 */
public final class StateEffects implements StatePart {
    private static final int PAGE_BYTES = 32 << 10;

    private final StateAccess apply;
    private final Outcomes outcomes;
    private final GroupTimers timers;
    private final @Nullable CommandEffects effects;
    private final Consumers consumers;
    private final Optional<Subscriptions> subscriptions;
    private final SpaceWatch space;
    private final Consumer<Timer> onParked;

    /** Attaches the effects to the state machine, if it takes any. */
    public StateEffects(ReplicaContext context, StateAccess apply, Outcomes outcomes, GroupTimers timers) {
        this.apply = apply;
        this.outcomes = outcomes;
        this.timers = timers;
        onParked = timer -> outcomes.calls().timerSet(timer.name(), Timers.PARKED_MILLIS, timer.command());
        Optional<EffectSource> source = apply.replication().state().feature(EffectSource.class);
        effects = source.isEmpty() ? null : attach(source.get(), context);
        space = new SpaceWatch(feed(), apply, context.space());
        consumers = new Consumers(context, feed());
        subscriptions = feed().map(feed ->
                new Subscriptions(context.name(), context.host(), from -> feed.read(from, PAGE_BYTES, Long.MAX_VALUE)));
    }

    private CommandEffects attach(EffectSource source, ReplicaContext context) {
        Feed feed = new Feed(context, apply::reportFault);
        try {
            var attached =
                    new CommandEffects(context.host(), apply.replication(), feed, outcomes, timers, apply::logMillis);
            source.attach(attached);
            return attached;
        } catch (Throwable t) {
            feed.close();
            throw t;
        }
    }

    /** Returns what the state machine calls; null if it has no effects. */
    public @Nullable CommandEffects ofCommands() {
        return effects;
    }

    /** Returns the change feed, if the state machine has effects. */
    public Optional<Feed> feed() {
        return effects == null ? Optional.empty() : Optional.of(effects.feed());
    }

    public Optional<Subscriptions> subscriptions() {
        return subscriptions;
    }

    public Consumers consumers() {
        return consumers;
    }

    public GroupTimers timers() {
        return timers;
    }

    /** Watches the timers and events of a restored snapshot. Call it when the loop can run. */
    public void start() {
        if (effects != null) {
            apply.lane().execute(this::watch);
        }
    }

    private void watch() {
        timers.publish();
        space.arm();
    }

    @Override
    public boolean seesCommands() {
        return effects != null || space.isNeeded();
    }

    @Override
    public void beforeEntry(Entry entry, EntryCodec.Batch batch) {
        if (effects != null) {
            effects.beginEntry(entry.index(), batch.lease());
        }
    }

    @Override
    public void onVersion(Entry entry, Version before, Version raised) {
        if (effects != null) {
            effects.onVersion(raised);
            if (raised.application() > before.application() && !LegacyRule.NO_PARKED_TIMERS.appliesTo(before)) {
                timers.timers().resumeParked();
            }
        }
    }

    @Override
    public int beforeCommands(Entry entry, EntryCodec.Batch batch, long timeMillis, int ordinal) {
        return effects == null || batch.version().isPresent()
                ? ordinal
                : timers.fire(entry.index(), ordinal, timeMillis, batch.seed(), onParked);
    }

    @Override
    public void beforeCall() {
        if (effects != null) {
            effects.begin();
        }
    }

    @Override
    public void afterCall(boolean hasReturned) {
        if (effects != null) {
            effects.end(hasReturned);
        }
    }

    @Override
    public void afterCommands(Entry entry, EntryCodec.Batch batch) {
        if (effects != null && effects.eventCount() > 0) {
            consumers.positions().emitted(entry.index(), effects.eventCount());
        }
    }

    @Override
    public void afterEntries(long appliedIndex) {
        publishEvents(appliedIndex);
        watch();
    }

    private void publishEvents(long index) {
        if (effects != null && outcomes.mayShow(index)) {
            effects.feed().publish(index);
        }
    }

    @Override
    public void capture(SnapshotHeader.Builder header) {
        if (effects != null) {
            effects.capture(header);
        }
    }

    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        if (effects != null) {
            effects.onVersion(group);
        }
    }

    @Override
    public void restoreFromFiles(SnapshotHeader header, long index) {
        EffectsDisk.requireKept(header, index, apply.replication().state());
        if (effects != null) {
            effects.restore(header, index);
        } else if (header.getTimersCount() > 0) {
            throw new IllegalArgumentException(
                    "the snapshot at " + index + " has timers, but the state machine is no EffectSource");
        }
    }

    @Override
    public void afterRestore(long index, boolean isFetched) {
        publishEvents(index);
        if (isFetched) {
            watch();
        }
    }

    @Override
    public void onStop(ConsensusException.Halted reason) {
        timers.stop();
        // First, so that they do not report the end of the feed as a failure.
        consumers.stop(reason);
        feed().ifPresent(feed -> feed.stop(reason));
        subscriptions.ifPresent(open -> open.stop(reason));
    }
}
