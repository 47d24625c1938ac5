// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the callbacks of the application, so that one that blocks stops no other work.
 *
 * <p>For example, a {@code Coordination} has four calls to make: A1 and A2 to the watcher A, then B1 and B2 to the
 * watcher B. A1 blocks for a second.
 *
 * <pre>
 *    0 ms  The main worker begins A1. The other calls wait in the queue.
 *  100 ms  The watchdog finds that A1 is slow, and moves it aside: A1 keeps its thread, and a new main worker starts.
 *          That worker parks A2, because the calls of one listener never overlap. It runs B1, and then B2.
 * 1000 ms  A1 returns. A2 may be slow too, so it runs on the same thread. Then the worker of that thread ends.
 * </pre>
 *
 * <p>If each call took 90 ms instead, all four would run one after the other.
 *
 * <p>Each replica, remote client and {@code Coordination} has a {@link CallbackExecutor} that works like this. Its
 * {@link CallbackExecutor.Policy} says when a call may be overtaken. {@link BlockedCallbacks} logs the stack of A1, and
 * {@link WaitingReplies} limits the memory of the replies in the queue. With {@link LibraryCalls}, {@link Leases} and
 * {@link RenewalReserve}, the renewal of a lease gets around callbacks and full queues.
 */
@NullMarked
package io.consenso.internal.calls;

import org.jspecify.annotations.NullMarked;
