// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Checks and opens a directory, or reads what remains of a damaged one. Start with {@code StorageOpener}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.opening;

import org.jspecify.annotations.NullMarked;
