// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Computes where copies and leaders should be. Pure functions. */
@NullMarked
package io.consenso.partitions.internal.plan;

import org.jspecify.annotations.NullMarked;
