// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Starts, connects and stops the parts of one replica. */
@NullMarked
package io.consenso.runtime.internal.replica;

import org.jspecify.annotations.NullMarked;
