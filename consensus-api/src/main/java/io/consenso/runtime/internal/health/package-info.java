// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Finds out whether a replica has caught up and can serve, and how many voters may fail. Replaces a leader that hangs. */
@NullMarked
package io.consenso.runtime.internal.health;

import org.jspecify.annotations.NullMarked;
