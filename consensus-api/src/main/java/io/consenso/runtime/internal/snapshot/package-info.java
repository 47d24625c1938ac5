// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Decides when a snapshot is due, and stores, serves and fetches snapshots. */
@NullMarked
package io.consenso.runtime.internal.snapshot;

import org.jspecify.annotations.NullMarked;
