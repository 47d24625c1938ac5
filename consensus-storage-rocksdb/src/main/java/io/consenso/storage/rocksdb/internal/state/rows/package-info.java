// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Describes the encoded rows of a state machine, and ranges of their keys. Start with {@code Row} and {@code KeyRange}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.rows;

import org.jspecify.annotations.NullMarked;
