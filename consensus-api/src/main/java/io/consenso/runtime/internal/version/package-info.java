// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Raises the version of a group when all members support a higher one, and logs its identity. */
@NullMarked
package io.consenso.runtime.internal.version;

import org.jspecify.annotations.NullMarked;
