// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Computes and measures availability, repair times and quorums. */
@NullMarked
package io.consenso.lab.dependability;

import org.jspecify.annotations.NullMarked;
