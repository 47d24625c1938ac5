// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The clients and subscribers that put load on a group.
 *
 * <p>The clients and the application misbehave in these ways:
 *
 * <ul>
 *   <li>In one of three runs, some clients do not wait for answers: they send only queries, only commands, or up to 256
 *       requests at once.
 *   <li>Half of the runs have a remote client. It is cut off from replicas, paused and restarted.
 *   <li>In one of three runs, the limits on pending commands are small, so that clients exceed them.
 *   <li>Callbacks and listeners block for up to five seconds. Listeners also throw errors.
 *   <li>Taking a snapshot and starting a task of the replica throw an {@code OutOfMemoryError}.
 *   <li>While the disk of a state machine fails, the paths in its directory cannot be opened. Its thread is
 *       interrupted, so open channels throw. With {@code Trial.inDirectory}, one member restarts before its first
 *       snapshot.
 * </ul>
 *
 * <p>With one seed in 16 (7, 23 and so on), the simulated storages advise at random to compact the logs, and {@code
 * trailingEntries} has its default.
 */
@NullMarked
package io.consenso.testkit.trial.internal.load;

import org.jspecify.annotations.NullMarked;
