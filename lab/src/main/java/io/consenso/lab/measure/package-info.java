// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** What the measurements share: loads, nodes in one process, and counters of processes and of the machine. */
@NullMarked
package io.consenso.lab.measure;

import org.jspecify.annotations.NullMarked;
