// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the autopilot. */
@NullMarked
package io.consenso.tests.runtime.autopilot;

import org.jspecify.annotations.NullMarked;
