// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads tables without the classes of the application, for the command line. Start with {@code TableInspector}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.inspect;

import org.jspecify.annotations.NullMarked;
