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
 * each timer with the step that has set it. A step is a command, the expiry of a session or the start of a history.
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
        long tag = -1 - (((long) steps << TIMERS_PER_STEP_BITS) + check.timerNumber(calls));
        call(effects -> {
            effects.schedule(name, atMillis, Tagged.command(tag, command));
            return new EffectCall.Schedule(name, atMillis, command, tag);
        });
    }

    @Override
    public boolean cancel(String name) {
        call(effects -> new EffectCall.Cancel(name, effects.cancel(name)));
        return ((EffectCall.Cancel) calls.get(calls.size() - 1)).wasSet();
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

    /** Returns what a snapshot must keep of this object. */
    long position() {
        return ((long) steps << Integer.SIZE) | events;
    }

    void restore(long position) {
        steps = (int) (position >>> Integer.SIZE);
        events = (int) position;
    }
}
