// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Names, settings and frames, which the other packages share. */
@NullMarked
package io.consenso.partitions.internal.base;

import org.jspecify.annotations.NullMarked;
