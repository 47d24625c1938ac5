// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Thousands of remote clients, some of them hostile, use one group. */
@NullMarked
package io.consenso.tests.processes.overload;

import org.jspecify.annotations.NullMarked;
