// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Divides the free space of the volume. Start with {@code SpaceBudget}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.space;

import org.jspecify.annotations.NullMarked;
