// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Registers the groups of an open storage, and writes their changes. Start with {@code GroupRegistry} and {@code
 * LogWriter}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.group;

import org.jspecify.annotations.NullMarked;
