// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Drives the engine, on the loop lane. */
@NullMarked
package io.consenso.runtime.internal.loop;

import org.jspecify.annotations.NullMarked;
