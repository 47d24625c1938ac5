// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Measures a replica whose state is in RocksDB and much larger than the heap. */
@NullMarked
package io.consenso.lab.diskstate;

import org.jspecify.annotations.NullMarked;
