// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the time of a group and its timers. {@code GroupClock} decides the log time, and {@code LeaseClock} that of leases. */
@NullMarked
package io.consenso.runtime.internal.time;

import org.jspecify.annotations.NullMarked;
