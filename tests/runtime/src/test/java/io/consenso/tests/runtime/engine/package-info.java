// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests rules that hold for every engine. */
@NullMarked
package io.consenso.tests.runtime.engine;

import org.jspecify.annotations.NullMarked;
