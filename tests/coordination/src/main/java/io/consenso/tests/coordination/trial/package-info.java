// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A simulated trial of locks, elections and maps, which the tests and {@code lab/simulate --recipes} run. */
@NullMarked
package io.consenso.tests.coordination.trial;

import org.jspecify.annotations.NullMarked;
