// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.machine;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.DecidingStateMachine;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.Internal;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.ViewableState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Adds files, views, events and timers to registers of any style of replication. With effects, commands emit their text. In
 * the active style, some also set or cancel timers that repeat them, and some throw after their effects.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public abstract class FeaturedRegisters {
    private static final int TIMERS_PER_KEY = 3;
    private static final int DELAY_MILLIS_BITS = 16;

    private final RegisterMachine registers;
    private final Features features;
    private final Optional<RegisterFiles> files;
    private @Nullable Effects effects;

    /**
     * What the registers offer.
     *
     * @param directoriesFrom see {@link DiskState#directoriesFrom}; 0 for registers without files
     * @param hasViews whether queries run on views
     * @param hasEffects whether commands have effects
     * @hidden
     */
    public record Features(int directoriesFrom, boolean hasViews, boolean hasEffects) {
        /** All features, from the first version on. */
        public static final Features ALL = new Features(1, true, true);

        /** Draws features. Each occurs in two of three draws. */
        public static Features draw(RandomGenerator random) {
            int directoriesFrom = random.nextInt(3) == 0 ? 0 : Math.max(1, random.nextInt(-2, 3));
            return new Features(directoriesFrom, random.nextInt(3) > 0, random.nextInt(3) > 0);
        }
    }

    private FeaturedRegisters(RegisterMachine registers, Features features) {
        this.registers = registers;
        this.features = features;
        files = features.directoriesFrom() == 0
                ? Optional.empty()
                : Optional.of(new RegisterFiles(registers, features.directoriesFrom()));
    }

    /** Wraps new registers of this package. */
    public static ReplicatedState of(ReplicatedState empty, Features features) {
        if (empty instanceof DecidingRegisterMachine deciding) {
            return new Deciding(deciding, features);
        }
        if (empty instanceof PrimaryRegisterMachine primary) {
            return new Primary(primary, features);
        }
        return new Active((RegisterMachine) empty, features);
    }

    /** See {@link ReplicatedState#feature}. */
    public <T> Optional<T> feature(Class<T> type) {
        if (type == ViewableState.class && features.hasViews()) {
            return Optional.of(type.cast((ViewableState) _ -> new View(registers.copy())));
        }
        if (type == EffectSource.class && features.hasEffects()) {
            return Optional.of(type.cast((EffectSource) attached -> effects = attached));
        }
        return files.filter(type::isInstance).map(type::cast);
    }

    /** See {@link ReplicatedState#query}. */
    public Bytes query(Bytes query) {
        return registers.query(query);
    }

    /** See {@link ReplicatedState#snapshot}. */
    public ReplicatedState.Snapshot snapshot() {
        return registers.snapshot();
    }

    /** See {@link ReplicatedState#restore}. */
    public void restore(InputStream in) throws IOException {
        registers.restore(in);
        if (files.isPresent()) {
            files.get().writeBase();
        }
    }

    /** See {@link ReplicatedState#sessionExpired}. */
    public void sessionExpired(long session, long timeMillis) {
        if (effects != null) {
            effects.emit(Bytes.ofUtf8("expired " + session));
        }
    }

    @Override
    public String toString() {
        return registers.toString();
    }

    /** Called before a command or an update is applied, which may still throw. */
    final void applies(Bytes command) {
        files.ifPresent(kept -> kept.changed(RegisterMachine.key(command)));
        if (effects != null) {
            effects.digest(command);
            for (int i = command.crc32c() & 3; i > 0; i--) {
                effects.emit(command);
            }
        }
    }

    final void mayChangeTimer(Command command) {
        if (effects == null) {
            return;
        }
        RandomGenerator random = command.random();
        String name = RegisterMachine.key(command.payload()) + "/" + random.nextInt(TIMERS_PER_KEY);
        int drawn = random.nextInt(8);
        if (drawn == 0) {
            effects.emit(Bytes.ofUtf8("cancelled " + effects.cancel(name)));
        } else if (drawn < 3) {
            // Some are in the past, and many have equal times.
            long at = (command.timeMillis() + (1L << random.nextInt(DELAY_MILLIS_BITS))) / 100 * 100;
            effects.schedule(name, at, command.payload());
        } else if (drawn == 3) {
            try {
                effects.scheduleLease(name, 1L << random.nextInt(DELAY_MILLIS_BITS), command.payload());
            } catch (ConsensusException.Rejected _) {
                effects.emit(Bytes.ofUtf8("no lease"));
            }
        }
    }

    private record View(RegisterMachine copy) implements StateView {
        @Override
        public Bytes query(Bytes query) {
            return copy.query(query);
        }

        @Override
        public boolean writeTo(OutputStream out) throws IOException {
            copy.snapshot().writeTo(out);
            return true;
        }
    }

    private static final class Active extends FeaturedRegisters implements StateMachine {
        private final RegisterMachine machine;

        Active(RegisterMachine machine, Features features) {
            super(machine, features);
            this.machine = machine;
        }

        @Override
        public Bytes apply(Command command) {
            applies(command.payload());
            mayChangeTimer(command);
            return machine.apply(command);
        }
    }

    private static final class Deciding extends FeaturedRegisters implements DecidingStateMachine {
        private final DecidingRegisterMachine machine;

        Deciding(DecidingRegisterMachine machine, Features features) {
            super(machine.registers(), features);
            this.machine = machine;
        }

        @Override
        public Bytes decide(Bytes command) {
            return machine.decide(command);
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            applies(command.payload());
            return machine.apply(command, decision);
        }
    }

    private static final class Primary extends FeaturedRegisters implements PrimaryStateMachine {
        private final PrimaryRegisterMachine machine;

        Primary(PrimaryRegisterMachine machine, Features features) {
            super(machine.registers(), features);
            this.machine = machine;
        }

        @Override
        public Executed execute(Command request) {
            return machine.execute(request);
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            return machine.execute(requests);
        }

        @Override
        public void applyUpdate(Bytes update) {
            applies(update);
            machine.applyUpdate(update);
        }
    }
}
