// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Calls the state machine, on the apply lane. */
@NullMarked
package io.consenso.runtime.internal.core.apply;

import org.jspecify.annotations.NullMarked;
