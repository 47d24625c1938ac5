// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Decides the log time from the wall clocks of the voters. */
@NullMarked
package io.consenso.runtime.internal.clock;

import org.jspecify.annotations.NullMarked;
