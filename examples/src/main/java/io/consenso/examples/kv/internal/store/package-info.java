// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The parts of the state machine: its commands and replies, and the structures that hold its data. */
@NullMarked
package io.consenso.examples.kv.internal.store;

import org.jspecify.annotations.NullMarked;
