// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Gives a state machine its {@code Effects}, and passes them on to the timers, the feed and the digest. */
@NullMarked
package io.consenso.runtime.internal.effects;

import org.jspecify.annotations.NullMarked;
