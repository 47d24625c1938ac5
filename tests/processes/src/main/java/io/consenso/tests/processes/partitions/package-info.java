// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Scales a key-value store with partitions under load, and kills one of its zones. */
@NullMarked
package io.consenso.tests.processes.partitions;

import org.jspecify.annotations.NullMarked;
