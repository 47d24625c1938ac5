// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs a play in the simulator or on sockets, injects its faults and records its steps. */
@NullMarked
package io.consenso.examples.playground.internal.run;

import org.jspecify.annotations.NullMarked;
