// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Ballots, messages and their encoding. */
@NullMarked
package io.consenso.paxos.internal.wire;

import org.jspecify.annotations.NullMarked;
