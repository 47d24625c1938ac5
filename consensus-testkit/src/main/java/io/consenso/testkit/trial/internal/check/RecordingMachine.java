// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.MigratingState;
import io.consenso.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports what a state machine computes, before its replica sees it. Offers all features of that state machine. */
public final class RecordingMachine implements StateMachine {
    private final StateMachine machine;
    private final Outcomes.Source source;
    private final Listener listener;
    private @Nullable RecordedEffects effects;
    private Optional<Call> last = Optional.empty();
    private int version = 1;
    private int parts;

    /** Receives the calls. */
    public interface Listener {
        void ended(Outcomes.Source source, Call call);

        /** The first call of {@code versionRaised} for a version, or a part of a migration, has events or timers. */
        default void rose(Outcomes.Source source, Call call) {}

        /** The state machine is told a version. Returns whether it is the first one of its group. */
        boolean reaches(int version);

        /** A method has thrown that a build must complete. */
        void failed(AssertionError error);
    }

    /** Wraps a new state machine. The name is that of its {@link Outcomes.Source}. */
    public RecordingMachine(StateMachine machine, String name, Listener listener) {
        this.machine = machine;
        this.listener = listener;
        source = new Outcomes.Source(name, Decoding.of(machine));
    }

    public Outcomes.Source source() {
        return source;
    }

    /** Returns the last version that the state machine was told. */
    public int version() {
        return version;
    }

    public Optional<Call> last() {
        return last;
    }

    /** Describes the last call on new lines if it threw, because that may be why the replica has halted. */
    public String lastFailure() {
        return last.filter(call -> call.outcome().reply().isEmpty())
                .map(call -> System.lineSeparator() + "its last call was " + call.circumstances() + ":"
                        + source.describe(call))
                .orElse("");
    }

    @Override
    public Bytes apply(Command command) {
        return recorded(
                () -> Objects.requireNonNull(machine.apply(command), "the reply is null"),
                outcome -> Call.of(command, outcome));
    }

    @Override
    public void sessionExpired(long session, long timeMillis) {
        recorded("the expiry of session " + session, () -> machine.sessionExpired(session, timeMillis));
    }

    @Override
    public void historyBegan(long timeMillis) {
        recorded("the start of a history at " + timeMillis, () -> machine.historyBegan(timeMillis));
    }

    private void recorded(String place, Runnable method) {
        Supplier<Bytes> withoutReply = () -> {
            method.run();
            return Bytes.EMPTY;
        };
        recorded(withoutReply, outcome -> new Call(place, Optional.empty(), outcome));
    }

    private Bytes recorded(Supplier<Bytes> method, Function<Outcome, Call> call) {
        clearEffects();
        Bytes reply;
        try {
            reply = method.get();
        } catch (Throwable t) {
            ended(call.apply(Outcome.ofThrown(Decoding.withCauses(t))));
            throw t;
        }
        ended(call.apply(effects == null ? Outcome.of(reply) : effects.with(reply)));
        return reply;
    }

    private void ended(Call call) {
        last = Optional.of(call);
        listener.ended(source, call);
    }

    @Override
    public void versionRaised(int raised) {
        version = raised;
        parts = 0;
        // Later calls may come before a snapshot, which replaces the files that they find, and their effects.
        boolean isFirst = listener.reaches(raised);
        boolean mustSucceed = isFirst || machine.feature(DiskState.class).isEmpty();
        clearEffects();
        try {
            machine.versionRaised(raised);
        } catch (Throwable t) {
            if (mustSucceed) {
                failed("versionRaised(" + raised + ")", t);
            }
            throw t;
        }
        if (isFirst) {
            rose("the rise to version " + raised);
        }
    }

    private void applyPart(Runnable method) {
        clearEffects();
        method.run();
        rose("part " + ++parts + " of the migration after version " + version);
    }

    private void rose(String place) {
        if (effects != null && effects.hasEventsOrTimers()) {
            Outcome all = effects.with(Bytes.EMPTY);
            Outcome unwritten = new Outcome(all.reply(), "", all.events(), all.timers(), Optional.empty());
            listener.rose(source, new Call(place, Optional.empty(), unwritten));
        }
    }

    private void clearEffects() {
        if (effects != null) {
            effects.clear();
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        try {
            machine.restore(in);
        } catch (Throwable t) {
            failed("restore, for a snapshot of version " + version + ",", t);
            throw t;
        }
    }

    private void failed(String method, Throwable thrown) {
        listener.failed(
                new AssertionError(method + " of " + source.name() + " throws " + Decoding.withCauses(thrown), thrown));
    }

    @Override
    public Optional<Codec<?>> admissionCodec() {
        return machine.admissionCodec();
    }

    @Override
    public Bytes query(Bytes query) {
        return machine.query(query);
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public <T> Optional<T> feature(Class<T> type) {
        return machine.feature(type).map(found -> {
            if (type == MigratingState.class) {
                return type.cast(new CheckedMigration((MigratingState) found, this::applyPart));
            }
            return type == EffectSource.class ? type.cast(recording((EffectSource) found)) : found;
        });
    }

    private EffectSource recording(EffectSource inner) {
        return ofReplica -> {
            RecordedEffects recorded = new RecordedEffects(ofReplica);
            effects = recorded;
            inner.attach(recorded);
        };
    }

    /** Keeps the effects of the current call that the replica has accepted. */
    private static final class RecordedEffects implements Effects {
        private final Effects ofReplica;
        private final List<Bytes> events = new ArrayList<>();
        private final SortedMap<String, Optional<Outcome.Timer>> timers = new TreeMap<>();

        /** By what they have written to. */
        private final Map<Object, String> writes = new LinkedHashMap<>();

        RecordedEffects(Effects ofReplica) {
            this.ofReplica = ofReplica;
        }

        @Override
        public void emit(Bytes event) {
            ofReplica.emit(event);
            events.add(event);
        }

        @Override
        public void schedule(String name, long atMillis, Bytes command) {
            ofReplica.schedule(name, atMillis, command);
            timers.put(name, Optional.of(new Outcome.Timer(atMillis, command, false)));
        }

        @Override
        public void scheduleLease(String name, long leaseMillis, Bytes command) {
            ofReplica.scheduleLease(name, leaseMillis, command);
            timers.put(name, Optional.of(new Outcome.Timer(leaseMillis, command, true)));
        }

        @Override
        public boolean cancel(String name) {
            boolean wasSet = ofReplica.cancel(name);
            if (wasSet) {
                timers.put(name, Optional.empty());
            }
            return wasSet;
        }

        @Override
        public void digest(Bytes change) {
            ofReplica.digest(change);
            writes.put(writes.size(), Decoding.raw(change));
        }

        @Override
        public void digestRow(String table, Bytes key, @Nullable Bytes value) {
            ofReplica.digestRow(table, key, value);
            String content = value == null ? "nothing" : Decoding.raw(value);
            writes.put(List.of(table, key), table + "[" + Decoding.raw(key) + "] = " + content);
        }

        boolean hasEventsOrTimers() {
            return !events.isEmpty() || !timers.isEmpty();
        }

        void clear() {
            events.clear();
            timers.clear();
            writes.clear();
        }

        Outcome with(Bytes reply) {
            return new Outcome(
                    Optional.of(reply),
                    "",
                    List.copyOf(events),
                    new TreeMap<>(timers),
                    Optional.of(List.copyOf(writes.values())));
        }
    }
}
