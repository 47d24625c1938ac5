// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The plays of the classic algorithms: mutual exclusion, election, agreement and failure detection. */
@NullMarked
package io.consenso.examples.playground.internal.algorithm;

import org.jspecify.annotations.NullMarked;
