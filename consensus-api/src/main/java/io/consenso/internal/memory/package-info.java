// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tells the runtime, the transport and the storage how much memory they may use. */
@NullMarked
package io.consenso.internal.memory;

import org.jspecify.annotations.NullMarked;
