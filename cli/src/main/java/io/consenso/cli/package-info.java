// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The {@code consenso} command. */
@NullMarked
package io.consenso.cli;

import org.jspecify.annotations.NullMarked;
