// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Calls the state machine, on the apply lane. {@code ApplyLane} passes committed entries to {@code Applier}, and
 * queries to {@code QueryRunner}. A feature with replicated state plugs in as a {@code StatePart}.
 */
@NullMarked
package io.consenso.runtime.internal.core.apply;

import org.jspecify.annotations.NullMarked;
