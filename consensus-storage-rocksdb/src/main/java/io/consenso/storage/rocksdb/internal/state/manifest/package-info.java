// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Describes the stored rows, and compares a build with them. Start with {@code ManifestComparison}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.manifest;

import org.jspecify.annotations.NullMarked;
