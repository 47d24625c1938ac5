// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Drives the engine, on the loop lane. Start with {@code ReplicaLoop}. A feature plugs in as a {@code LoopTask}.
 *
 * <p>If one command follows another, and the server runs on the thread of the transport, each causes these wake-ups:
 *
 * <ul>
 *   <li>The request and the answers of the followers wake the transport of the leader. It makes three reads and three
 *       writes on sockets, and a {@code futex} for the log lane.
 *   <li>The transport wakes the log lane of the leader, and then the disk does so twice. The lane makes one {@code
 *       pwrite}, and a {@code futex} to sleep.
 *   <li>The entry wakes the transport of a follower, and then the disk does so twice. It makes one read, one {@code
 *       pwrite} and one write.
 * </ul>
 *
 * <p>A transport that still polls needs no wake-up. The next entry replaces the commit notice. Every 5 ms, the timer
 * for that notice fires, and the second thread of each transport looks for a blocked task.
 *
 * <p>The end of a short write usually causes no run of the loop. Its report waits in the inbox for the next run, which
 * an acknowledgement causes on the leader, and a commit notice or the next entry on a follower. {@code ReadyExecutor}
 * has the exceptions.
 */
@NullMarked
package io.consenso.runtime.internal.core.loop;

import org.jspecify.annotations.NullMarked;
