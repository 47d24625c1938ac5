// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The certificates, keys and handshakes of TLS, and the rights that they prove. */
@NullMarked
package io.consenso.transport.netty.internal.tls;

import org.jspecify.annotations.NullMarked;
