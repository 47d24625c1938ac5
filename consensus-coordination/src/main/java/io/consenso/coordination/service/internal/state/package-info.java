// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The replicated state of the service: its queues, counters, maps, snapshots and recent events. */
@NullMarked
package io.consenso.coordination.service.internal.state;

import org.jspecify.annotations.NullMarked;
