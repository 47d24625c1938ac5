// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Measurements of single parts with JMH. {@code lab/bench micro} runs them. */
@NullMarked
package io.consenso.lab.microbenchmark;

import org.jspecify.annotations.NullMarked;
