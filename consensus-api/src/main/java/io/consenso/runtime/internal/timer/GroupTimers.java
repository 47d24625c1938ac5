// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.EffectSource;
import io.consenso.engine.Progress;
import io.consenso.internal.codec.DecodingFailures;
import io.consenso.runtime.internal.clock.ClockRounds;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.loop.EntryFields;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.spi.Host;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fires the timers of a state machine. A timer fires in any entry whose time has reached the timer's, so a leader logs
 * an empty entry when a timer is due. Only the apply lane calls {@link #fire}, {@link #publish} and {@link #stop}.
 */
public final class GroupTimers extends LoopTask {
    private final StateAccess apply;
    private final Timers timers;
    private final TimerAlarm alarm;
    private final TimerFailures failures;
    private final LeaseStamps stamps;
    private final @Nullable TimerManifest manifest;

    /** Apply lane only. */
    private boolean hadLeases;

    private String lastFired = "";

    public GroupTimers(TaskContext loop, StateAccess apply, EntryFields fields, ClockRounds clocks) {
        super(loop);
        this.apply = apply;
        Host host = loop.context().node().host();
        LeaseTime leaseTime = host instanceof LeaseTime own ? own : host::nanoTime;
        LeaseClock leases = new LeaseClock(leaseTime);
        timers = new Timers(new TimerSet(), leases);
        alarm = new TimerAlarm(host, clocks.clock(), leaseTime, apply.lane(), () -> announceWith(clocks));
        failures = new TimerFailures(loop.context(), apply.lane());
        manifest = TimerManifest.of(loop.context(), apply.replication().state(), timers);
        stamps = new LeaseStamps(timers, leases, fields::nextSeed);
        if (apply.replication().state().feature(EffectSource.class).isPresent()) {
            clocks.setAlarm(alarm);
            fields.takeLeaseStampsFrom(stamps::next);
        }
    }

    public Timers timers() {
        return timers;
    }

    public @Nullable TimerManifest manifest() {
        return manifest;
    }

    public TimerFailures failures() {
        return failures;
    }

    /** Returns the name of the timer whose command was applied last. Apply lane. */
    public String lastFired() {
        return lastFired;
    }

    /** Applies the commands of the timers that are due. Returns the ordinal of the next command. */
    public int fire(long index, int firstOrdinal, long timeMillis, long seed, Consumer<Timer> onParked) {
        Timer first = timers.pollDue(timeMillis);
        if (first == null) {
            return firstOrdinal;
        }
        var decoding = new DecodingFailures();
        return decoding.watch(() -> {
            int ordinal = firstOrdinal;
            for (Timer timer = first; timer != null; timer = timers.pollDue(timeMillis)) {
                fire(timer, new Command(index, ordinal++, timeMillis, seed, 0, timer.command()), decoding, onParked);
            }
            return ordinal;
        });
    }

    private void fire(Timer timer, Command command, DecodingFailures decoding, Consumer<Timer> onParked) {
        lastFired = timer.name();
        decoding.clear();
        apply.calls().applyWithoutCaller(command, thrown -> {
            boolean isParked = isDecodingFailure(timer, thrown, decoding)
                    && !LegacyRule.NO_PARKED_TIMERS.appliesTo(apply.version());
            if (isParked) {
                // A retry after a pause could fall into the rollout of the correction, where the builds differ.
                timers.park(timer);
                onParked.accept(timer);
            }
            failures.add(timer, command.index(), thrown, isParked);
        });
    }

    /** Throws if the manifest refuses this build. The halt keeps the timer, because the next start repeats the entry. */
    private boolean isDecodingFailure(Timer timer, Exception thrown, DecodingFailures decoding) {
        return (manifest != null && !manifest.check(timer))
                || decoding.hasCaused(thrown)
                || (thrown instanceof ConsensusException.Rejected
                        && Admission.REFUSAL.toUtf8().equals(thrown.getMessage()));
    }

    /** Shows the timers at the applied position to the other threads, and sets the alarm. */
    public void publish() {
        timers.publish();
        long first = timers.firstMillis();
        // The clock of an earlier leader may have been ahead.
        alarm.set(first <= apply.logMillis() ? Long.MIN_VALUE : first, timers.firstLeaseNanos());
        if (hadLeases != timers.hasLeases()) {
            hadLeases = !hadLeases;
            announce();
        }
    }

    public void stop() {
        alarm.set(Long.MAX_VALUE, Long.MAX_VALUE);
        failures.logRest();
    }

    /** A follower stays awake too. It must find out if the leader, which would fire the timer, is gone. */
    @Override
    protected State state() {
        if (alarm.wasDue() || (loop.isLeader() && stamps.isAwaited())) {
            return State.BUSY;
        }
        return loop.isLeader() && timers.hasLeases() ? State.WATCHING : State.IDLE;
    }

    @Override
    protected void afterProposals(long nowNanos) {
        // An entry that is not applied yet may fire the timer. If it does not, the apply lane wakes the loop again.
        if (loop.entries().mayAppend(EntryKind.TICK)
                && apply.appliedIndex() >= loop.tail().lastIndex()
                && (alarm.isDue() || stamps.isAwaited())) {
            loop.entries().append(EntryKind.TICK, EntryHeader.newBuilder());
        }
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        stamps.leaderChanged();
    }
}
