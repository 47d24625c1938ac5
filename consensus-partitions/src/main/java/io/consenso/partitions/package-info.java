// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Divides a state into groups, spreads them over the nodes, and finds the group of a key. */
@NullMarked
package io.consenso.partitions;

import org.jspecify.annotations.NullMarked;
