// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.engine.InvariantViolation;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.MalformedFrameException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Hides the differences between the three replication styles from the rest of the runtime. */
public sealed interface ReplicationStyle {
    /** Returns the style as it is stored in entries and snapshots. */
    Style style();

    /** Returns the application's state. */
    ReplicatedState state();

    /**
     * Applies a command or an update and returns the reply.
     *
     * @param companion the value that follows the command in its block: the decision or the reply; empty in active
     *     replication
     */
    Bytes apply(Command command, Bytes companion);

    /** Returns the check of commands before they enter the log, if the state has one. */
    default Optional<Admission> newAdmission(String replica) {
        return Optional.empty();
    }

    /** Creates the object that forms entries on the leader. The executor runs steps that need the state machine. */
    default EntryMaker newEntryMaker(PrimaryTurn.Executor executor) {
        return new PrimaryTurn(style(), executor);
    }

    /** The step of a leader that needs the state machine. It does not change the state. Apply lane only. */
    interface Preparation {
        /** Prepares an entry. The state has last changed at the entry {@code changedAt}. */
        PreparedEntry prepare(Work work, long changedAt) throws MalformedFrameException;
    }

    default Preparation newPreparation(Sessions sessions, ReplicaOptions options, Consumer<Exception> onThrown) {
        return (_, _) -> {
            throw new InvariantViolation("the leader of " + name(style()) + " replication prepares no entries");
        };
    }

    /** Returns whether entries contain updates, which are valid only for the state that they were computed on. */
    default boolean logsUpdates() {
        return false;
    }

    /** Returns whether a second value follows each command in a block. */
    default boolean isPaired() {
        return style() != Style.ACTIVE;
    }

    /** Returns the maximum length of an entry's payload in bytes, without headers. */
    default long entryBytesMax(ReplicaOptions options) {
        return Math.max(options.batchBytesMax(), options.commandBytesMax());
    }

    /** Throws {@link IllegalArgumentException} if an entry or a snapshot was written with another style. */
    default void requireSame(Style written, String what) {
        if (written != style()) {
            throw new IllegalArgumentException(what + " was written by " + name(written)
                    + " replication, but this replica uses " + name(style())
                    + " replication; all replicas of a group must use the same style");
        }
    }

    private static String name(Style style) {
        return style.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the replication for a state, whose calls get the context class loader of the calling thread. Throws {@link
     * IllegalArgumentException} if the state implements more than one style.
     */
    static ReplicationStyle of(ReplicatedState state) {
        boolean isDeciding = state instanceof DecidingStateMachine;
        boolean isPrimary = state instanceof PrimaryStateMachine;
        if ((isDeciding && isPrimary) || (state instanceof StateMachine && (isDeciding || isPrimary))) {
            throw new IllegalArgumentException(
                    state.getClass().getName() + " implements more than one style of replication");
        }
        return switch (state) {
            case DecidingStateMachine deciding -> new SemiActive(new SurroundedState.Deciding(deciding));
            case PrimaryStateMachine primary -> new Passive(new SurroundedState.Primary(primary));
            case StateMachine active -> new Active(new SurroundedState.Active(active));
        };
    }

    /** The replica is a witness: it has no state and applies no commands. */
    record Witness() implements ReplicationStyle {
        @Override
        public Style style() {
            return Style.WITNESS;
        }

        @Override
        public ReplicatedState state() {
            return new NoState();
        }

        @Override
        public Bytes apply(Command command, Bytes companion) {
            throw new InvariantViolation("a witness applies no commands");
        }
    }

    /** The state of a witness, which is always empty. */
    final class NoState implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            throw new InvariantViolation("a witness applies no commands");
        }

        @Override
        public Bytes query(Bytes query) {
            throw new InvariantViolation("a witness answers no queries");
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    /** Every replica executes every command. */
    record Active(StateMachine state) implements ReplicationStyle {
        @Override
        public Optional<Admission> newAdmission(String replica) {
            return state.admissionCodec().flatMap(codec -> Admission.of(replica, codec));
        }

        @Override
        public EntryMaker newEntryMaker(PrimaryTurn.Executor executor) {
            return new EntryMaker() {};
        }

        @Override
        public Style style() {
            return Style.ACTIVE;
        }

        @Override
        public Bytes apply(Command command, Bytes companion) {
            return state.apply(command);
        }
    }

    /** Every replica executes every command. The companion is the leader's decision. */
    record SemiActive(DecidingStateMachine state) implements ReplicationStyle {
        @Override
        public Style style() {
            return Style.SEMI_ACTIVE;
        }

        @Override
        public Preparation newPreparation(Sessions sessions, ReplicaOptions options, Consumer<Exception> onThrown) {
            Decisions decisions = new Decisions(state, options, onThrown);
            return (work, _) -> decisions.decide(work);
        }

        /** The last command and its decision may exceed the maximum size of a batch. */
        @Override
        public long entryBytesMax(ReplicaOptions options) {
            return options.batchBytesMax() + 2L * options.commandBytesMax();
        }

        @Override
        public Bytes apply(Command command, Bytes companion) {
            return state.apply(command, companion);
        }
    }

    /** The primary has executed the command. The payload is the update, and the companion is the reply. */
    record Passive(PrimaryStateMachine state) implements ReplicationStyle {
        @Override
        public Style style() {
            return Style.PASSIVE;
        }

        @Override
        public Preparation newPreparation(Sessions sessions, ReplicaOptions options, Consumer<Exception> onThrown) {
            return new Execution(state, sessions, options, onThrown)::execute;
        }

        @Override
        public boolean logsUpdates() {
            return true;
        }

        @Override
        public Bytes apply(Command command, Bytes companion) {
            if (!command.payload().isEmpty()) {
                state.applyUpdate(command.payload());
            }
            return companion;
        }
    }
}
