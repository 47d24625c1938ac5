// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Divides the volume between the logs and the states, and runs the manual compactions of their databases. Start with
 * {@code SpaceBudget}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.space;

import org.jspecify.annotations.NullMarked;
