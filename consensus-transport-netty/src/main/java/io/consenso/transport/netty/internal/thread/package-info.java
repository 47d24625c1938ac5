// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The event loops, their threads and their sockets. */
@NullMarked
package io.consenso.transport.netty.internal.thread;

import org.jspecify.annotations.NullMarked;
