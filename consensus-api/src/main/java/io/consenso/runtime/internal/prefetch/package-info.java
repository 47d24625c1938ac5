// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads the rows of the next commands and timers into the cache of a state on disk, while its reads are slow. */
@NullMarked
package io.consenso.runtime.internal.prefetch;

import org.jspecify.annotations.NullMarked;
