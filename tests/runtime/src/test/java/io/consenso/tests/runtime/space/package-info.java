// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests states that fill real volumes. */
@NullMarked
package io.consenso.tests.runtime.space;

import org.jspecify.annotations.NullMarked;
