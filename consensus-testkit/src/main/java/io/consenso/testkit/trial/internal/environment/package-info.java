// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The conditions that a run draws, the application and the disks that misbehave in it, and its verdict. */
@NullMarked
package io.consenso.testkit.trial.internal.environment;

import org.jspecify.annotations.NullMarked;
