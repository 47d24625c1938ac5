// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Converts a directory of format 1 to the current format. The readers share no code with the current format, so that a
 * change of that format cannot change how an old directory is read.
 */
@NullMarked
package io.consenso.storage.rocksdb.migration;

import org.jspecify.annotations.NullMarked;
