// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Frees space and looks for damage in the background. Start with {@code Reclaimer} and {@code DamageCheck}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.upkeep;

import org.jspecify.annotations.NullMarked;
