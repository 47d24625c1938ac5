// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Clusters of real processes on this machine, and the faults of their links, disks and name servers. */
@NullMarked
package io.consenso.tests.processes.cluster;

import org.jspecify.annotations.NullMarked;
