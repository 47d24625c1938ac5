// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The play of the styles of replication: active, semi-active and passive. */
@NullMarked
package io.consenso.examples.playground.internal.style;

import org.jspecify.annotations.NullMarked;
