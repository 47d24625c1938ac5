// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the timers of a state machine, and lets the leader log the time when one is due. */
@NullMarked
package io.consenso.runtime.internal.timer;

import org.jspecify.annotations.NullMarked;
