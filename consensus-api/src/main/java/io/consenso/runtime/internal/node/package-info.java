// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** What the replicas of a node share, and what the parts of one replica share. */
@NullMarked
package io.consenso.runtime.internal.node;

import org.jspecify.annotations.NullMarked;
