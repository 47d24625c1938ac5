// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Finds replicas whose results or states differ from those of the others. */
@NullMarked
package io.consenso.runtime.internal.divergence;

import org.jspecify.annotations.NullMarked;
