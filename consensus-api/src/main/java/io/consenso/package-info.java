// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What an application extends and calls: {@link io.consenso.TypedStateMachine}, {@link io.consenso.TypedGroup} and {@link
 * io.consenso.GroupAdmin}, and the value types that they use.
 *
 * <p>The packages are layered: {@code io.consenso <- spi <- engine <- runtime <- client}. Each package imports only
 * packages to its left.
 */
@NullMarked
package io.consenso;

import org.jspecify.annotations.NullMarked;
