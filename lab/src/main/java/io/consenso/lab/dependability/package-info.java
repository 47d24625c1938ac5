// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Computes and measures availability, repair times and quorums.
 *
 * <p>While a fault is measured, a client writes every 5 ms, and changes to another replica after 200 ms without an
 * answer.
 */
@NullMarked
package io.consenso.lab.dependability;

import org.jspecify.annotations.NullMarked;
