// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The connections to peers and clients, from dialing or accepting them to the delivery of their frames. */
@NullMarked
package io.consenso.transport.netty.internal.connection;

import org.jspecify.annotations.NullMarked;
