// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Holds what all parts need to use files, and to tell why a use has failed. Start with {@code Diagnosis} and {@code
 * Platform}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.file;

import org.jspecify.annotations.NullMarked;
