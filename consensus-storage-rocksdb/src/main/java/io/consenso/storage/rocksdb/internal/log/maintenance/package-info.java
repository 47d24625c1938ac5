// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Frees space, advises groups to compact their logs, and looks for damage. Start with {@code Reclaimer}, {@code
 * CompactionAdvisor} and {@code DamageCheck}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.maintenance;

import org.jspecify.annotations.NullMarked;
