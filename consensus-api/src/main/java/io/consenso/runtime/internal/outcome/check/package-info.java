// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Digests the whole state on request, so that the replicas can compare it. */
@NullMarked
package io.consenso.runtime.internal.outcome.check;

import org.jspecify.annotations.NullMarked;
