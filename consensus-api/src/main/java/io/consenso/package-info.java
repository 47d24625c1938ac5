// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What an application extends and calls: {@link io.consenso.TypedStateMachine}, {@link io.consenso.TypedGroup} and {@link
 * io.consenso.GroupAdmin}, and the value types that they use. An application starts its node with {@code
 * io.consenso.runtime}, and {@code io.consenso.autopilot} founds its groups and keeps them at the wanted members.
 *
 * <p>The packages are layered: {@code io.consenso <- spi <- forwarding <- engine <- runtime <- client <- autopilot}.
 * Each package imports only packages to its left.
 */
@NullMarked
package io.consenso;

import org.jspecify.annotations.NullMarked;
