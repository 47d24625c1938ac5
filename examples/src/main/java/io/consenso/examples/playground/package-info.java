// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the coordination algorithms step by step from the command line, in the simulator or on real sockets. This package
 * is the command line, and {@code Algorithm} lists what it offers. {@code internal.algorithm} and {@code internal.style}
 * have the plays, and {@code internal.run} runs them.
 */
@NullMarked
package io.consenso.examples.playground;

import org.jspecify.annotations.NullMarked;
