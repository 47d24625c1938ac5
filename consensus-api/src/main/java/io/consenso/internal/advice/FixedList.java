// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.advice;

/** Marks wanted members that never change and never block. A mistake in them can fail the start, instead of causing advice. */
public interface FixedList {}
