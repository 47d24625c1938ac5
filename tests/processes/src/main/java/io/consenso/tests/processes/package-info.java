// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests real processes with real sockets and disks. The packages below have the scenarios of each application. */
@NullMarked
package io.consenso.tests.processes;

import org.jspecify.annotations.NullMarked;
