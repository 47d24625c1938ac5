// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Measures whole services with real processes: typed commands, and tables in RocksDB. */
@NullMarked
package io.consenso.lab.service;

import org.jspecify.annotations.NullMarked;
