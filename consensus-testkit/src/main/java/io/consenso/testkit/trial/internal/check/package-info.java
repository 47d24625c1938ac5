// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The checks that watch the commands, replies, effects and costs of a group.
 *
 * <p>Each run checks these bounds. Those on cost are no promises.
 *
 * <ul>
 *   <li>Every request completes within its timeout plus 300 ms, also while {@code apply} or a callback blocks.
 *   <li>There are at most 5 elections, and one more for each fault.
 *   <li>A replica installs at most 6 snapshots to catch up. It rarely requests a piece again within a round trip.
 *   <li>The log has at most 1.5 bytes for each byte of the commands. Commands may be logged once more if their session
 *       can expire, and after each election that they wait for. These bytes are counted only for the active style, on
 *       links that keep the order.
 *   <li>No replica is reported as different. At the end of some runs, the trial corrupts one reply on one replica. That
 *       replica must be named with the entry, and halt.
 *   <li>When the leader crashes right after another replica has returned, the others elect a leader within ten election
 *       timeouts.
 *   <li>In runs with small limits and in some others, the disk of the leader hangs for 30 election timeouts. After 10
 *       of them, the other replicas answer requests.
 *   <li>An isolated leader steps down within about 20 election timeouts. It answers no query after its successor has
 *       acknowledged a command.
 *   <li>While {@code apply} or a callback hangs on one replica, the leader, the other replicas and the remote client
 *       get answers again within about two minutes. If {@code apply} hangs on all, there is at most one election, or
 *       one for each replica in the passive style.
 * </ul>
 *
 * <p>The checks are relaxed in these ways:
 *
 * <ul>
 *   <li>During the faults, a request may fail. It must only end by its deadline with a true outcome. The deadline
 *       starts again after a pause of the process.
 *   <li>Time limits grow by the time to transfer and restore a snapshot, by the last late frame of {@code replay}, and
 *       by the slowdown of timers when several groups run.
 *   <li>A snapshot of 20 pieces or more is fetched without loss.
 *   <li>Clients that overload the group stop when the faults end.
 *   <li>If only the crashed leader and a witness have an entry, the group must wait for that leader. The trial then
 *       starts it and crashes it again, up to eight times.
 *   <li>A disk that is lost during the founding can stop a group for good ({@code EarlyLoss}). Such a run checks only
 *       the replies so far. A run with the autopilot also ends early if it has a second group or has lost a majority.
 * </ul>
 */
@NullMarked
package io.consenso.testkit.trial.internal.check;

import org.jspecify.annotations.NullMarked;
