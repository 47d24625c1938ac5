// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Defines the block size of the log's files, and closes the files and threads of a storage. */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.file;

import org.jspecify.annotations.NullMarked;
