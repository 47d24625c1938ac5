// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Finds out whether a replica has caught up, and how many voters may fail. */
@NullMarked
package io.consenso.runtime.internal.health;

import org.jspecify.annotations.NullMarked;
