// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Advanced: an application's state, replicated semi-actively (leader-follower). Every replica executes every command in the same
 * order. For each command, the leader makes a decision, which is logged with the command. The decision contains what
 * {@link #apply} needs but replicas cannot compute deterministically, such as a reply from another service, a new key
 * or a scheduling choice.
 *
 * <p><b>Repeated decisions.</b> If a command is sent again, to the same leader or to a new one, {@link #decide} may be
 * called again for it. All replicas apply only the first decision in the log. {@link #decide} must therefore have no
 * side effects that matter.
 *
 * <p><b>Threads.</b> As for a {@link StateMachine}, all methods, including {@link #decide}, are called one at a time,
 * and each call sees the changes of the previous ones. While {@link #decide} runs, the leader applies no commands and
 * answers no queries, but it stays leader. Fetch slow data in advance.
 *
 * <p><b>Determinism.</b> {@link #apply} must depend only on the state, the command and the decision. {@link #decide}
 * may depend on anything.
 */
public non-sealed interface DecidingStateMachine extends ReplicatedState {
    /**
     * Returns the decision for a command. Called on the leader before the command is ordered. It is not known yet which
     * commands will be applied before this one. Logic that depends on them belongs in {@link #apply}.
     *
     * <p>If this method throws an exception, the command is rejected: {@code propose} fails with
     * {@link ConsensusException.Rejected}, and no replica calls {@link #apply} for it. The same happens if the decision
     * is larger than the maximum size of a command. An {@code Error} halts the leader, and the next leader decides
     * again.
     *
     * @param command the bytes that were passed to {@code propose}
     * @return the decision, or {@link Bytes#EMPTY} if none is needed
     */
    Bytes decide(Bytes command);

    /**
     * Changes the state and returns the reply. The rules of {@link StateMachine#apply} hold.
     *
     * @param decision the decision that was logged with the command, equal on all replicas
     */
    Bytes apply(Command command, Bytes decision);
}
