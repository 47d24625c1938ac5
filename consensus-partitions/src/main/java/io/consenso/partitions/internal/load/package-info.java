// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Loads the copies of a node in parallel, and spaces the retries of those that fail. */
@NullMarked
package io.consenso.partitions.internal.load;

import org.jspecify.annotations.NullMarked;
