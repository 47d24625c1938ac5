// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Knows which voters decide in a slot, and counts their promises. */
@NullMarked
package io.consenso.paxos.internal.quorum;

import org.jspecify.annotations.NullMarked;
