// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Carries metrics from the runtime and from a state in RocksDB to Micrometer. Exported only to these modules. */
@NullMarked
package io.consenso.internal.metrics;

import org.jspecify.annotations.NullMarked;
