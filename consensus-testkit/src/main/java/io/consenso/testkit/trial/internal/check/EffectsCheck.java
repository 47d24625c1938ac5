// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.testkit.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tracks the timers and the events that a group must have. The first replica that takes a step defines its effects,
 * and the others must repeat them. A timer fires once, in the first later entry that has its time, in the order of the times, and
 * not after it was cancelled or replaced. A lease timer does not fire before its time has passed since its command was
 * submitted. The command of a timer enters the history as an operation with an unknown reply.
 */
public final class EffectsCheck {
    private static final int TIMERS_PER_ENTRY_MAX = 1_000;

    /** The share of a lease that must pass. A monotonic clock may be fast. */
    private static final double LEASE_SHARE_MIN = 0.9;

    /** By time, and then in the order of the calls. */
    private static final Comparator<Timer> ORDER =
            Comparator.<Timer>comparingLong(timer -> timer.call.millis()).thenComparingLong(timer -> -timer.call.tag());

    private final History history;
    private final Consumer<AssertionError> finding;
    private final boolean comparesCalls;
    private final List<List<EffectCall>> steps = new ArrayList<>();
    private final Map<Long, List<EffectCall>> callsOfOperations = new HashMap<>();
    private final Map<Notice, List<EffectCall>> callsOfNotices = new HashMap<>();
    private final List<Bytes> events = new ArrayList<>();
    private final Map<Long, Timer> byTag = new HashMap<>();
    private final Map<String, Timer> byName = new HashMap<>();
    private final NavigableSet<Timer> pending = new TreeSet<>(ORDER);
    private final Set<Timer> leases = new LinkedHashSet<>();
    private final List<Timer> ofUnknownEntry = new ArrayList<>();
    private long lastIndex;
    private long lastMillis;
    private long fired;
    private int firedInEntry;

    /** The earliest time of a timer that the last entry has set before its timers had fired. Later ones wait for it. */
    private long overtakingMillis = Long.MAX_VALUE;

    /**
     * The command of a step.
     *
     * @param tag the operation of a client, or the negative tag of a timer
     * @param operation the operation in the history
     */
    record Cause(Command command, long tag, long operation) {}

    private static final class Timer {
        final EffectCall.Schedule call;
        final String key;

        /** The entry that has set it; 0 for a step without a cause, whose entry is unknown. */
        final long earliestEntry;

        long latestEntry = Long.MAX_VALUE;
        long operation = -1;

        /** In virtual time; 0 unless a client has submitted the command that has set it. */
        long submittedNanos;

        Timer(EffectCall.Schedule call, String key, long earliestEntry) {
            this.call = call;
            this.key = key;
            this.earliestEntry = earliestEntry;
        }

        @Override
        public String toString() {
            return (call.isLease() ? "the lease timer \"" : "the timer \"") + call.name() + "\" for " + call.millis()
                    + " of entry " + earliestEntry;
        }
    }

    /**
     * Creates a check that reports differences to this consumer.
     *
     * @param comparesCalls false for two builds, which may make other calls with the same {@link Outcome}
     */
    public EffectsCheck(History history, Consumer<AssertionError> finding, boolean comparesCalls) {
        this.comparesCalls = comparesCalls;
        this.history = history;
        this.finding = finding;
    }

    /** Returns the number of the timer that a step sets after these calls. It is equal on all replicas. */
    long timerNumber(List<EffectCall> calls) {
        return comparesCalls
                ? calls.size()
                : calls.stream().filter(EffectCall.Schedule.class::isInstance).count();
    }

    /** Returns the operation for the tag of a command. That of a timer begins when the first replica applies it. */
    long operation(long tag) {
        if (tag >= 0) {
            return tag;
        }
        Timer timer = byTag.get(tag);
        if (timer == null) {
            AssertionError error = new AssertionError("a timer fires although the command that has set it threw");
            finding.accept(error);
            throw error;
        }
        if (timer.operation < 0) {
            timer.operation = history.command(0, timer.key, timer.call.command());
            history.unknown(timer.operation);
        }
        return timer.operation;
    }

    /** A replica has taken its n-th step, counted from 0. Only a command has a cause. */
    void step(PeerId by, int n, Optional<Cause> cause, List<EffectCall> calls, boolean hasThrown) {
        if (n < steps.size()) {
            if (comparesCalls && !steps.get(n).equals(calls)) {
                find("replicas differ in the effects of a command: " + steps.get(n) + ", but " + calls + " on " + by);
            }
            return;
        }
        steps.add(calls);
        cause.ifPresent(command -> begin(command, calls));
        if (!hasThrown) {
            calls.forEach(call -> take(call, cause));
        }
    }

    private void begin(Cause cause, List<EffectCall> calls) {
        Command command = cause.command();
        if (command.index() > lastIndex) {
            firstDue(lastMillis, lastIndex)
                    .filter(late -> firedInEntry < TIMERS_PER_ENTRY_MAX && late.call.millis() <= overtakingMillis)
                    .ifPresent(late -> find(late + " has not fired in entry " + lastIndex + " at " + lastMillis));
            firedInEntry = 0;
            overtakingMillis = Long.MAX_VALUE;
        }
        lastIndex = command.index();
        lastMillis = command.timeMillis();
        for (Timer timer : ofUnknownEntry) {
            timer.latestEntry = lastIndex;
            overtakingMillis = Math.min(overtakingMillis, timer.call.millis());
        }
        ofUnknownEntry.clear();
        if (!calls.isEmpty()) {
            callsOfOperations.put(cause.operation(), calls);
        }
        if (cause.tag() < 0) {
            fires(Objects.requireNonNull(byTag.get(cause.tag())));
        }
    }

    private void fires(Timer timer) {
        fired++;
        if (!setOf(timer).remove(timer)) {
            find(timer + " fires in entry " + lastIndex + " after it has fired or was cancelled or replaced");
            return;
        }
        byName.remove(timer.call.name());
        if (timer.call.isLease()) {
            leaseEnds(timer);
            return;
        }
        firedInEntry++;
        if (lastMillis < timer.call.millis() || lastIndex <= timer.earliestEntry) {
            find(timer + " fires early, in entry " + lastIndex + " at " + lastMillis);
        }
        firstDue(lastMillis, lastIndex)
                .filter(other -> ORDER.compare(other, timer) < 0)
                .ifPresent(other -> find(timer + " fires before " + other));
    }

    private void leaseEnds(Timer lease) {
        long firedNanos =
                history.operations().get((int) lease.operation).invoked().nanos();
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(firedNanos - lease.submittedNanos);
        if (passedMillis + 1 < LEASE_SHARE_MIN * lease.call.millis() || lastIndex <= lease.earliestEntry) {
            find(lease + " fires early, in entry " + lastIndex + " after " + passedMillis + " ms");
        }
    }

    private Set<Timer> setOf(Timer timer) {
        return timer.call.isLease() ? leases : pending;
    }

    /** Returns the first timer that must fire in an entry with this time and index. */
    private Optional<Timer> firstDue(long millis, long index) {
        for (Timer timer : pending) {
            if (timer.call.millis() > millis) {
                break;
            }
            if (timer.latestEntry < index) {
                return Optional.of(timer);
            }
        }
        return Optional.empty();
    }

    private void take(EffectCall call, Optional<Cause> cause) {
        switch (call) {
            case EffectCall.Emit(Bytes event) -> events.add(event);
            case EffectCall.Cancel(String name, boolean wasSet) -> {
                if (remove(name) != wasSet) {
                    find("cancelling the timer \"" + name + "\" returns " + wasSet + " in entry " + lastIndex);
                }
            }
            case EffectCall.Schedule schedule -> set(schedule, cause);
            case EffectCall.Refused _ -> {}
        }
    }

    private void set(EffectCall.Schedule call, Optional<Cause> cause) {
        remove(call.name());
        String key = cause.map(
                        by -> history.operations().get((int) by.operation()).key())
                .orElse("");
        Timer timer = new Timer(call, key, cause.isPresent() ? lastIndex : 0);
        byTag.put(call.tag(), timer);
        byName.put(call.name(), timer);
        setOf(timer).add(timer);
        if (call.isLease()) {
            timer.submittedNanos = cause.filter(by -> by.tag() >= 0)
                    .map(by -> history.operations()
                            .get((int) by.operation())
                            .invoked()
                            .nanos())
                    .orElse(0L);
            return;
        }
        if (cause.isPresent()) {
            timer.latestEntry = lastIndex;
        } else {
            ofUnknownEntry.add(timer);
        }
        if (cause.filter(by -> by.tag() < 0).isPresent()) {
            overtakingMillis = Math.min(overtakingMillis, call.millis());
        }
    }

    private boolean remove(String name) {
        Timer timer = byName.remove(name);
        return timer != null && setOf(timer).remove(timer);
    }

    private void find(String what) {
        finding.accept(new AssertionError(what));
    }

    /** Names a timer for this time or an earlier one that has not fired. */
    public Optional<String> unfired(long millis) {
        return pending.isEmpty() || pending.first().call.millis() > millis
                ? Optional.empty()
                : Optional.of(pending.first().toString());
    }

    /** Returns what names a lease timer that is set now, has at most this length, and has not ended at the time of the call. */
    public Supplier<Optional<String>> watchLeases(long millisMax) {
        List<Timer> watched = leases.stream()
                .filter(lease -> lease.call.millis() <= millisMax)
                .toList();
        return () -> watched.stream().filter(leases::contains).findFirst().map(Timer::toString);
    }

    public long timersFired() {
        return fired;
    }

    /** Returns all events so far, in the order of the feed. */
    public List<Bytes> events() {
        return events;
    }

    /** Returns false if the calls of this notice are known already. */
    boolean keepCalls(Notice notice, List<EffectCall> calls) {
        return callsOfNotices.putIfAbsent(notice, calls) == null;
    }

    List<EffectCall> callsOf(Notice notice) {
        return callsOfNotices.getOrDefault(notice, List.of());
    }

    List<EffectCall> callsOf(long operation) {
        return callsOfOperations.getOrDefault(operation, List.of());
    }
}
