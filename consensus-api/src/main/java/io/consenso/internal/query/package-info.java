// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the views of a state in RocksDB when their query has run too long, or has read too much. Exported only to that module.
 */
@NullMarked
package io.consenso.internal.query;

import org.jspecify.annotations.NullMarked;
