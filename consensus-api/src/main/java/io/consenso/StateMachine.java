// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Optional;

/**
 * An application's state, replicated actively: every replica executes the same commands in the same order (Schneider,
 * 1990, "Implementing fault-tolerant services using the state machine approach").
 *
 * <p>Applications extend {@link TypedStateMachine}. Implement this interface only to work on the bytes themselves.
 *
 * <p><b>Threads.</b> All methods are called one at a time, and each call sees the changes of the previous ones. Only
 * {@link Snapshot#writeTo} runs concurrently. The state machine needs no locks. Other code must not access it.
 * Successive calls may run on different threads, so do not keep state in a {@code ThreadLocal}.
 *
 * <p><b>Start.</b> The state machine must be empty when its replica starts. The replica restores the newest snapshot,
 * if there is one, and applies the log after it again.
 *
 * <p><b>Determinism.</b> {@link #apply} must depend only on the state and the command. It must not use a clock, a
 * random source, the iteration order of a hash table or the environment. Time and randomness are part of the
 * {@link Command}. If that is not enough, see {@link DecidingStateMachine} and {@link PrimaryStateMachine}.
 */
public non-sealed interface StateMachine extends ReplicatedState {
    /**
     * Changes the state and returns the reply.
     *
     * <p>If this method throws an exception, checked or not, {@code propose} fails with
     * {@link ConsensusException.Rejected}, and the command counts as applied. The exception must be as deterministic as
     * a reply, including its message. See {@link ConsensusException.Rejected#by} for what the caller gets.
     *
     * <p><b>Throw before you change the state.</b> Changes that were made before the exception are not undone. They
     * remain on every replica.
     *
     * <p>An {@code Error} halts this replica. Throw one if the state is corrupt or a local resource fails. An
     * {@code UncheckedIOException} from a local disk would count as the reply, and the replicas would differ.
     *
     * <p>Limit the size of one reply, and the depth of a recursion. An {@code OutOfMemoryError} or a {@code
     * StackOverflowError} here would halt every replica, also after a restart. Only an overflow inside a {@link Codec}
     * counts as an exception.
     */
    Bytes apply(Command command);

    /**
     * Returns a codec that can decode every valid payload of {@link #apply}. The member that receives a command tries it,
     * on any thread. If it fails, the caller gets {@link ConsensusException.Rejected}, and the command does not enter the
     * log. The replica asks when it starts. By default, all commands enter the log.
     *
     * <p>The replica also tries the commands of timers, and stops if it cannot decode one that an earlier build could.
     */
    default Optional<Codec<?>> admissionCodec() {
        return Optional.empty();
    }
}
