// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.history;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ReplicatedState;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A sequential specification: how a single copy of the state answers, one operation at a time.
 *
 * @param <S> an immutable state with {@code equals} and {@code hashCode} by content; otherwise equal states are
 *     searched repeatedly
 */
public interface Model<S> {
    /** Returns the initial state. */
    S initial();

    /** Executes an operation. Must depend on the state and the request only, not on the received reply. */
    Step<S> step(S state, Operation operation);

    /** Returns whether the received reply agrees with the reply of the model. Default: they are equal. */
    default boolean explains(Operation operation, Bytes modelReply) {
        return operation.reply().equals(modelReply);
    }

    /** Describes a state for readers. */
    default String describe(S state) {
        return state.toString();
    }

    /**
     * The effect of an operation.
     *
     * @param <S> a state
     * @param next the next state
     * @param reply the reply, or a {@linkplain History#rejection rejection}; empty if the operation is impossible in
     *     this state
     */
    record Step<S>(S next, Optional<Bytes> reply) {
        /** Returns a step with a reply. */
        public static <S> Step<S> of(S next, Bytes reply) {
            return new Step<>(next, Optional.of(reply));
        }
    }

    /**
     * How the group applied a command.
     *
     * @param command the command with the index, time and seed under which it was applied; its payload is ignored
     * @param decision what the leader decided, for a {@link io.consenso.DecidingStateMachine}
     */
    record Applied(Command command, Optional<Bytes> decision) {}

    /**
     * Returns the application's own state machine as the specification. The model applies commands and asks queries one
     * at a time. It copies a state by snapshot and restore, and compares states by the bytes of their snapshots. A
     * state machine whose equal states write different snapshots, such as one that writes a hash table in its own
     * order, is checked correctly but slowly.
     *
     * <p>Time and seed of each command are 0, and its index counts the commands. If replies depend on them, use {@link
     * #ofApplied}.
     */
    static Model<?> of(Supplier<? extends ReplicatedState> machine) {
        return ofApplied(machine, _ -> Optional.empty());
    }

    /** As {@link #of(Supplier)}, but the predicate decides whether a received reply agrees with the model. */
    static Model<?> of(Supplier<? extends ReplicatedState> machine, BiPredicate<Operation, Bytes> explains) {
        return new StateMachineModel(machine.get(), (_, _) -> Optional.empty(), explains);
    }

    /**
     * As {@link #of(Supplier)}, but each command has the index, time, seed and decision with which the group applied
     * it.
     *
     * @param applied returns how the group applied an operation; empty if it did not
     */
    static Model<?> ofApplied(
            Supplier<? extends ReplicatedState> machine, Function<Operation, Optional<Applied>> applied) {
        return new StateMachineModel(
                machine.get(),
                (operation, _) -> applied.apply(operation),
                (operation, modelReply) -> operation.reply().equals(modelReply));
    }
}
