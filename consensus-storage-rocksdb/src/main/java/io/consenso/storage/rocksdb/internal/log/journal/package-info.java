// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Appends changes to the files of the journal, and reads them again. Start with {@code Journal} and {@code
 * SegmentPool}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.journal;

import org.jspecify.annotations.NullMarked;
