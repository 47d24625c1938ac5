// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Marks deliberate data races. It imports nothing of the library, so that every package can use it. */
@NullMarked
package io.consenso.internal.race;

import org.jspecify.annotations.NullMarked;
