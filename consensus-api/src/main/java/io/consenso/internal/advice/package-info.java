// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Shapes the messages about silent peers and new leaders. Exported only to the partitions. */
@NullMarked
package io.consenso.internal.advice;

import org.jspecify.annotations.NullMarked;
