// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Other consensus libraries, one class for each, for {@code lab/bench throughput}. */
@NullMarked
package io.consenso.peers;

import org.jspecify.annotations.NullMarked;
