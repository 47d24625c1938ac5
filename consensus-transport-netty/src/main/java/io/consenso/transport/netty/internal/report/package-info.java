// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The log and the counters of a transport. */
@NullMarked
package io.consenso.transport.netty.internal.report;

import org.jspecify.annotations.NullMarked;
