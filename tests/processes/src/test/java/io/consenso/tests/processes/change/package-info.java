// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Rolls out generated builds of an application, each with one ordinary change. Start with {@code BuildPairsTest}. */
@NullMarked
package io.consenso.tests.processes.change;

import org.jspecify.annotations.NullMarked;
