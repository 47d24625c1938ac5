// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs the nodes of an example as processes on this machine. An application needs nothing of this. */
@NullMarked
package io.consenso.examples.internal;

import org.jspecify.annotations.NullMarked;
