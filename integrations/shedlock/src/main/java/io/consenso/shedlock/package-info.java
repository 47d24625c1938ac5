// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the locks of ShedLock in a replicated group. Start a group with a {@link io.consenso.shedlock.ShedLockMachine},
 * and give its replica or a remote client to a {@link io.consenso.shedlock.ConsensoLockProvider}.
 */
@NullMarked
package io.consenso.shedlock;

import org.jspecify.annotations.NullMarked;
