// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Applies a recorded history on the calling thread, for {@code LogReplay} of the testkit. It uses the apply lane and the
 * features of a real replica, but never starts its loop, so it has no engine, no network and no timeouts.
 */
@NullMarked
package io.consenso.runtime.internal.history.replay;

import org.jspecify.annotations.NullMarked;
