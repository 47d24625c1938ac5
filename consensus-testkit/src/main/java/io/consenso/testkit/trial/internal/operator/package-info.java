// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The operator of a group with an autopilot, its faults, and the checks of what the autopilot decides. */
@NullMarked
package io.consenso.testkit.trial.internal.operator;

import org.jspecify.annotations.NullMarked;
