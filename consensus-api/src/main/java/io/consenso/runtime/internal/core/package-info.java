// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The path of a command and of a read, in the packages below this one. To follow a write, read {@code Proposals},
 * {@code ReplicaLoop}, {@code ProposalBatcher}, {@code ReadyExecutor} and {@code Applier}.
 *
 * <p>The core imports no feature. A feature plugs in as a {@code LoopTask} or a {@code StatePart}, and stops work with
 * {@code Holds}. {@code docs/internals/runtime.md} has an example.
 */
@NullMarked
package io.consenso.runtime.internal.core;

import org.jspecify.annotations.NullMarked;
