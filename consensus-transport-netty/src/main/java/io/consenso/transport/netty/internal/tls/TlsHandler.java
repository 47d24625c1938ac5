// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/** Encrypts a connection without hiding that it is slow or stalled. Must run on the event loop. */
public final class TlsHandler extends SslHandler {
    TlsHandler(SSLEngine engine, Executor handshakeSteps) {
        super(engine, handshakeSteps);
        // HandshakeHandler has the time limit for both handshakes.
        setHandshakeTimeoutMillis(0);
        // If the peer is silent, the socket may be full. By default, closing would then take 3 s. Zero means no limit.
        setCloseNotifyFlushTimeoutMillis(1);
    }

    /** Returns how many bytes of an incomplete TLS record have arrived. Later handlers see only complete ones. */
    public int incompleteBytes() {
        return actualReadableBytes();
    }
}
