// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.List;

/**
 * Advanced: an application's state, replicated passively (primary-backup). The leader is the primary: it executes each request
 * and computes an update of the state. The update is logged, and every replica, including the primary, applies it.
 * Execution may be slow and need not be deterministic. Applying an update must be deterministic.
 *
 * <p><b>Primary order</b> (Junqueira, Reed, Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN
 * 2011). An update is valid only for the state that it was computed on. If the state has changed since then, every
 * replica skips the update, and the current primary executes the request again. {@link #execute} may therefore run more
 * than once for a request, and must have no side effects, neither on the state nor elsewhere.
 *
 * <p><b>Threads.</b> As for a {@link StateMachine}, all methods are called one at a time, and each call sees the
 * changes of the previous ones. Only {@link Snapshot#writeTo} runs concurrently. While the primary executes requests,
 * it answers no queries, but it stays primary.
 *
 * <p><b>Throughput.</b> The primary executes the next requests only after all its previous updates are applied.
 * Requests that arrive in the meantime are passed together to {@link #execute(List)}. Override that method to process
 * more than one request per round trip.
 */
public non-sealed interface PrimaryStateMachine extends ReplicatedState {
    /**
     * Computes the update and the reply for a request. Called only on the primary. Must not change the state. May use
     * any source of time and randomness. The time and seed of the command are logged, and its time never decreases.
     *
     * <p>If this method throws an exception, the request is rejected: {@code propose} fails with
     * {@link ConsensusException.Rejected}, and the state does not change. The same happens if update and reply together
     * are larger than the maximum size of a command. An {@code Error} halts the primary, and the next primary executes
     * the request again.
     *
     * @param request its {@link Command#index()} is 0, because its position in the log is not known yet
     */
    Executed execute(Command request);

    /**
     * Executes several requests at once. Returns one result for each of the first requests, in order, and at least one.
     * Each result must be computed on the state that includes the updates before it. Requests without a result are
     * passed again later. The default implementation executes only the first request. If this method throws, the first
     * request is executed again alone.
     *
     * <p>There may be thousands of requests. If results can be large, return when they have about a megabyte; those that
     * do not fit into the log entry are discarded.
     *
     * @param requests the waiting requests, at least one
     */
    default List<Executed> execute(List<Command> requests) {
        return List.of(execute(requests.getFirst()));
    }

    /**
     * Applies an update to the state. Called on every replica. Must be deterministic. Exceptions have the same effect
     * as in {@link StateMachine#apply}.
     *
     * @param update never empty
     */
    void applyUpdate(Bytes update);

    /**
     * The result of a request. Update and reply together must not be larger than the maximum size of a command.
     *
     * @param update the argument for {@link PrimaryStateMachine#applyUpdate}; {@link Bytes#EMPTY} if the state does not
     *     change
     * @param reply the reply to the client, sent after the update is applied on the replica that the client called
     */
    record Executed(Bytes update, Bytes reply) {
        /** Creates the result of a request that does not change the state. */
        public static Executed unchanged(Bytes reply) {
            return new Executed(Bytes.EMPTY, reply);
        }
    }
}
