// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Commands and queries that wait for their replies, and the sessions of their callers.
 *
 * <p>Commands that a follower forwards can be delayed or lost in these ways:
 *
 * <ul>
 *   <li>No leader is known. Commands wait until their deadline.
 *   <li>The receiver is not the leader. It drops the block.
 *   <li>No command is answered for 1 s. The follower sends an empty block; see {@code Forwarder}. The wait doubles up
 *       to 8 s.
 *   <li>The leader's queue is full. The leader logs an empty block instead, with the same effect, and drops the blocks
 *       that follow.
 *   <li>The engine refuses a proposal. The leader keeps the entry and proposes it again.
 *   <li>A deadline passes. The command fails with {@code OutcomeUnknown} if it was ever sent, otherwise with
 *       {@code NotLeader}, or with {@code Overloaded} if it has waited for earlier commands. The next block, possibly
 *       an empty one, raises the floor, and the leader drops waiting commands below it.
 * </ul>
 *
 * <p>If the session has expired when a block is applied, the replica opens a new one, and repeats the commands that it
 * had sent only once. A command that it had sent more often may have been applied in an earlier attempt. That command
 * and all before it fail with {@code OutcomeUnknown}.
 *
 * <p>A replica that restores a fetched snapshot skips entries, so it takes its replies from the sessions in the
 * snapshot. A command that was sent fails with {@code OutcomeUnknown} if its reply or its session is not there.
 *
 * <p>Each {@code FORWARD} frame has a block: consecutive commands of the follower's session, with the sequence number
 * of the first one. It also has the floor of the session, the number below which the follower needs no reply. {@code
 * Sessions} skips the commands after a gap above the floor, and the follower sends them again from there. So it is
 * always safe to repeat a command. The request that opens a session is safe to repeat too, because it contains a random
 * number.
 */
@NullMarked
package io.consenso.runtime.internal.core.request;

import org.jspecify.annotations.NullMarked;
