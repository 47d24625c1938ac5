// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The holder of a lock is killed, paused and disconnected. */
@NullMarked
package io.consenso.tests.processes.locks;

import org.jspecify.annotations.NullMarked;
