// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Advanced: an application's state, replicated in one of three styles. This interface contains what the styles have in common:
 * queries, snapshots and session expiry. The subinterfaces define how commands change the state:
 *
 * <ul>
 *   <li>{@link StateMachine}, active: every replica executes every command.
 *   <li>{@link DecidingStateMachine}, semi-active: every replica executes every command, using a decision that the
 *       leader has made.
 *   <li>{@link PrimaryStateMachine}, passive: the leader executes the command, and every replica applies the resulting
 *       update.
 * </ul>
 *
 * <p>Most applications extend {@link TypedStateMachine} and need none of these types. All replicas of a group must use the same style. A replica that reads an entry of another style halts.
 */
public sealed interface ReplicatedState permits StateMachine, DecidingStateMachine, PrimaryStateMachine {
    /**
     * Called when a session expires: the log contains no command of its replica for longer than that replica's
     * {@code ReplicaOptions.sessionTtl}. The replica is down, disconnected or idle. No further command of this session
     * will be applied. The state machine may release locks or leases that the session holds. If there are more than
     * 16,384 sessions, those that were idle longest expire early. Also called when a remote client closes.
     *
     * <p>Every replica calls this method at the same position between two commands. Expiry uses the time in the log,
     * which does not advance while no commands are proposed. The method must be deterministic in every style. An
     * exception is logged, and the session expires anyway. An {@code Error} halts this replica.
     *
     * @param session see {@link Command#session()}
     * @param timeMillis see {@link Command#timeMillis()}
     */
    default void sessionExpired(long session, long timeMillis) {}

    /**
     * Called when the version of the group rises: all members now support this version of commands and snapshots, as set
     * with {@code ReplicaOptions.version}, and always will. Every replica calls this method at the same position between
     * two commands, so the state machine can change what its commands do from here on. It can also write snapshots in the
     * new format; before, some members could not read them. A replica that starts or restores a snapshot calls it before
     * {@link #restore}. A state starts with version 1, and may skip versions.
     *
     * <p>Commands wait until it returns, so convert a large state in a {@linkplain MigratingState migration}; the call then
     * follows its last part. An exception halts the replica before the version takes effect. A corrected build continues
     * at the same entry. The exception is only logged before the first command of a group, before {@link #restore}, and in
     * the replay of a log of release 0.3 or earlier.
     */
    default void versionRaised(int version) {}

    /**
     * Called when a new {@linkplain GroupIdentity history} begins, after a backup was restored or a lost majority was
     * recovered. Acknowledged commands may be missing, so numbers that the state machine gives out, such as order numbers
     * or fencing tokens, may already be in use. It can skip them here. Every replica calls this method at the same position,
     * before the first command of the new history. It must be deterministic. An exception is logged.
     *
     * @param timeMillis the wall clock of the leader, equal on all replicas
     */
    default void historyBegan(long timeMillis) {}

    /** Answers a query. Must not change the state. An exception fails only the future of this query. */
    Bytes query(Bytes query);

    /**
     * Captures the current state. Commands wait until this method returns, so it should be fast: use a persistent data
     * structure, a copy-on-write view or a copy of references. Do expensive work in {@link Snapshot#writeTo}, which
     * runs later, while the state changes further.
     */
    Snapshot snapshot();

    /**
     * Replaces the whole state by the one that {@link Snapshot#writeTo} has written. The current state may not be
     * empty.
     */
    void restore(InputStream in) throws IOException;

    /**
     * Returns this object if it implements the type: {@link DiskState}, {@link ViewableState}, {@link EffectSource} or
     * {@link MigratingState}. A state that wraps another one must offer the features of that one, as {@code
     * ForwardingState} does.
     */
    default <T> Optional<T> feature(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(this)) : Optional.empty();
    }

    /** The state at one position of the log. */
    @FunctionalInterface
    interface Snapshot {
        /** Writes the captured state. Runs on a separate thread. The stream is buffered, and the caller closes it. */
        void writeTo(OutputStream out) throws IOException;

        /** Releases the snapshot's resources. Called once, after the snapshot was written or abandoned. */
        default void release() {}
    }
}
