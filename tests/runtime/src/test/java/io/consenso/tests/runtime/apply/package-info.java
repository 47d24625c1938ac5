// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the calls of the state machine: types, timers, events, views, digests and styles of replication. */
@NullMarked
package io.consenso.tests.runtime.apply;

import org.jspecify.annotations.NullMarked;
