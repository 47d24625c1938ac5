// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the stack of callers. It imports nothing of the library, so that every package can use it. */
@NullMarked
package io.consenso.internal.stack;

import org.jspecify.annotations.NullMarked;
