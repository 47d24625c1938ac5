// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads tables and timers for {@code get} and {@code scan}. Start with {@code StateSource}. */
@NullMarked
package io.consenso.cli.internal.state;

import org.jspecify.annotations.NullMarked;
