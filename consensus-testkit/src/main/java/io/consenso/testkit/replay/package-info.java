// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs a state machine over the recorded history of a real group, in a unit test or a debugger. */
@NullMarked
package io.consenso.testkit.replay;

import org.jspecify.annotations.NullMarked;
