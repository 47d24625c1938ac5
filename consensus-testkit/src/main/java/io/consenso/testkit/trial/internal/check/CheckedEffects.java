// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the effects of one state machine to the {@link EffectsCheck}. It tags each event with its number in the feed, and
 * each timer with the step that has set it. A step is a command, a part of a migration or a {@link Notice}.
 */
final class CheckedEffects implements Effects {
    private static final int TIMERS_PER_STEP_BITS = 24;

    private final PeerId peer;
    private final EffectsCheck check;
    private final List<EffectCall> calls = new ArrayList<>();
    private @Nullable Effects ofReplica;
    private int steps;
    private int events;
    private int eventsOfStep;

    CheckedEffects(PeerId peer, EffectsCheck check) {
        this.peer = peer;
        this.check = check;
    }

    EffectSource attaching(EffectSource source) {
        return effects -> {
            ofReplica = effects;
            source.attach(this);
        };
    }

    @Override
    public void emit(Bytes event) {
        call(effects -> {
            effects.emit(Tagged.command((long) events + eventsOfStep, event));
            eventsOfStep++;
            return new EffectCall.Emit(event);
        });
    }

    @Override
    public void schedule(String name, long atMillis, Bytes command) {
        long tag = nextTag();
        call(effects -> {
            effects.schedule(name, atMillis, Tagged.command(tag, command));
            return new EffectCall.Schedule(name, atMillis, false, command, tag);
        });
    }

    @Override
    public void scheduleLease(String name, long leaseMillis, Bytes command) {
        long tag = nextTag();
        call(effects -> {
            effects.scheduleLease(name, leaseMillis, Tagged.command(tag, command));
            return new EffectCall.Schedule(name, leaseMillis, true, command, tag);
        });
    }

    private long nextTag() {
        return -1 - (((long) steps << TIMERS_PER_STEP_BITS) + check.timerNumber(calls));
    }

    @Override
    public boolean cancel(String name) {
        call(effects -> new EffectCall.Cancel(name, effects.cancel(name)));
        return ((EffectCall.Cancel) calls.getLast()).wasSet();
    }

    @Override
    public void digest(Bytes change) {
        Objects.requireNonNull(ofReplica).digest(change);
    }

    @Override
    public void digestRow(String table, Bytes key, @Nullable Bytes value) {
        Objects.requireNonNull(ofReplica).digestRow(table, key, value);
    }

    private void call(Function<Effects, EffectCall> call) {
        try {
            calls.add(call.apply(Objects.requireNonNull(ofReplica)));
        } catch (RuntimeException e) {
            calls.add(new EffectCall.Refused(e));
            throw e;
        }
    }

    void beginStep() {
        calls.clear();
        eventsOfStep = 0;
    }

    /** Ends a step. The effects of one that has thrown are discarded. */
    void endStep(Optional<EffectsCheck.Cause> cause, boolean hasThrown) {
        if (ofReplica != null) {
            check.step(peer, steps++, cause, List.copyOf(calls), hasThrown);
            events += hasThrown ? 0 : eventsOfStep;
        }
    }

    /** Keeps the calls of the last step for the model. Returns false if another replica has done so. */
    boolean keepCalls(Notice notice) {
        return check.keepCalls(notice, List.copyOf(calls));
    }

    /**
     * Ends {@code versionRaised}, which is a step only if it changes the timers or the feed. Only the first replica has
     * certainly called it for the log. Others may be about to restore a snapshot, so their effects are not compared.
     */
    void endRise(Notice rise) {
        boolean isFirst = keepCalls(rise);
        if (calls.stream().noneMatch(EffectCall::isChange)) {
            return;
        }
        if (isFirst) {
            endStep(Optional.empty(), false);
        } else {
            steps++;
            events += eventsOfStep;
        }
    }

    /** Returns what a snapshot must keep of this object. */
    long position() {
        return ((long) steps << Integer.SIZE) | events;
    }

    void restore(long position) {
        steps = (int) (position >>> Integer.SIZE);
        events = (int) position;
    }
}
