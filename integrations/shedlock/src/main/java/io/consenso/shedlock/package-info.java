// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the locks of ShedLock in a replicated group. Start a group with a {@link io.consenso.shedlock.ShedLockMachine},
 * and give its replica or a remote client to a {@link io.consenso.shedlock.ConsensoLockProvider}.
 *
 * <p>If a request or its reply is delayed, the job runs late. If the reply takes more than a quarter of
 * {@code lockAtMostFor} and more than 100 ms, the provider asks again, so that the job starts with a fresh lock. If a
 * former holder unlocks or extends, the next holder is not affected, even after a restore. That unlock logs that the
 * lock ended before its job. An interrupted thread can still unlock and extend.
 *
 * <p>The group forgets each lock a minute after its end. These limits apply:
 *
 * <ul>
 *   <li>The name of a lock has at most 256 bytes in UTF-8. A longer one causes an {@code IllegalArgumentException}.
 *   <li>The group has at most 100,000 locks. A further one causes a {@code LockException}.
 *   <li>The provider repeats up to 1,000 unlocks in the background, each for an hour. Past that, the lock ends after
 *       {@code lockAtMostFor}.
 * </ul>
 */
@NullMarked
package io.consenso.shedlock;

import org.jspecify.annotations.NullMarked;
