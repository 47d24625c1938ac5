// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The queues and limits that bound the memory and the time that a connection can take. */
@NullMarked
package io.consenso.transport.netty.internal.flow;

import org.jspecify.annotations.NullMarked;
