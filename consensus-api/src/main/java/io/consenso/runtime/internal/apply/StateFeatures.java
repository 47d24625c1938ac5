// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.ReplicatedState;
import io.consenso.ViewableState;
import io.consenso.runtime.internal.divergence.Outcomes;
import io.consenso.runtime.internal.divergence.RunningDigest;
import io.consenso.runtime.internal.feed.Consumers;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.time.GroupTime;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the parts that follow the applied position: digests, checks, views, the feed, migrations and the time.
 * Apply lane only, unless a method is public.
 */
public final class StateFeatures {
    private final Outcomes outcomes;
    private final @Nullable CommandEffects effects;
    private final Optional<Views> views;
    private final boolean isAny;
    private final StateCheck check;
    private final GroupTime time;
    private final Migrations migrations;
    private final Consumers consumers;

    /** Attaches the effects to the state, if it is an {@link EffectSource}. */
    StateFeatures(
            ReplicaContext context,
            ReplicationStyle replication,
            Outcomes outcomes,
            GroupTime time,
            LongSupplier logMillis,
            StateCheck.Events events) {
        this.outcomes = outcomes;
        ReplicatedState state = replication.state();
        Optional<EffectSource> source = state.feature(EffectSource.class);
        effects = source.isEmpty()
                ? null
                : attach(
                        source.get(),
                        new CommandEffects(
                                context.host(),
                                replication,
                                new Feed(context, events::fault),
                                outcomes,
                                time.timers(),
                                logMillis));
        views = state.feature(ViewableState.class).map(viewable -> new Views(context.name(), viewable));
        isAny = hasAny(state);
        check = new StateCheck(context, state, views, effects, events);
        this.time = time;
        consumers = new Consumers(context, feed());
        try {
            migrations = new Migrations(context, replication, outcomes, effects);
        } catch (Throwable t) {
            if (effects != null) {
                effects.feed().close();
            }
            throw t;
        }
    }

    static boolean hasAny(ReplicatedState state) {
        return state.feature(EffectSource.class).isPresent()
                || state.feature(ViewableState.class).isPresent()
                || state.feature(DiskState.class).isPresent();
    }

    private static CommandEffects attach(EffectSource source, CommandEffects effects) {
        try {
            source.attach(effects);
            return effects;
        } catch (Throwable t) {
            effects.feed().close();
            throw t;
        }
    }

    public RunningDigest digest() {
        return outcomes.digest();
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    public StateCheck check() {
        return check;
    }

    public Migrations migrations() {
        return migrations;
    }

    public GroupTime time() {
        return time;
    }

    /** Returns the change feed, if the state machine has effects. */
    public Optional<Feed> feed() {
        return effects == null ? Optional.empty() : Optional.of(effects.feed());
    }

    public Consumers consumers() {
        return consumers;
    }

    public boolean hasViews() {
        return views.isPresent();
    }

    /** Returns whether the state machine has effects, views or files. */
    public boolean isAny() {
        return isAny;
    }

    /** Returns whether a timer would fire in an entry with the current time. */
    public boolean isTimerDue() {
        return time.alarm().isDue();
    }

    @Nullable
    CommandEffects effects() {
        return effects;
    }

    Optional<Views> views() {
        return views;
    }

    /** Call it before the state changes. */
    void outdateViews() {
        if (views.isPresent()) {
            views.get().outdate();
        }
    }

    /** Cancels a check, and runs the task when no view is open: now, or on the thread that releases the last one. */
    void afterLastView(Runnable task) {
        check.cancel();
        views.ifPresentOrElse(open -> open.afterLast(task), task);
    }

    /** Reports to the feed and to the check that the state is at this entry. */
    void publish(long index) {
        if (effects != null && outcomes.mayShow(index)) {
            effects.feed().publish(index);
        }
        check.passed(index);
    }

    void stop(ConsensusException.Halted reason) {
        check.cancel();
        time.stop();
        consumers.stop(reason);
        outdateViews();
        feed().ifPresent(feed -> feed.stop(reason));
    }
}
