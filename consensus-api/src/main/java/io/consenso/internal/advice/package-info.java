// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Shapes the messages about silent peers, new leaders and missing units. Exported only to modules of Consenso. */
@NullMarked
package io.consenso.internal.advice;

import org.jspecify.annotations.NullMarked;
