// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The code of {@code docs/build/recipes.md}, and its tests. */
@NullMarked
package io.consenso.tests.manual.recipes;

import org.jspecify.annotations.NullMarked;
