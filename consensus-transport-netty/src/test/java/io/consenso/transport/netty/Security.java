// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.transport.netty.internal.tls.TlsSamples;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The parameter of tests that run with and without TLS. */
public enum Security {
    PLAIN,
    TLS;

    private static X509Bundle authority;

    /** Returns these options with a certificate for their owner, if this is {@link #TLS}. */
    public NettyOptions apply(NettyOptions options) throws IOException {
        if (this == PLAIN) {
            return options;
        }
        X509Bundle own = issue(options.isClient() ? "client" : "member:" + options.self());
        TlsKeys keys = TlsKeys.mutual(
                List.of(authority.getCertificate()),
                own.getCertificatePathList(),
                own.getKeyPair().getPrivate());
        return options.toBuilder().tlsKeys(() -> keys).build();
    }

    /** Returns the socket through which the dialer of this connection speaks. */
    Socket apply(Socket connected, String right) throws IOException {
        if (this == PLAIN) {
            return connected;
        }
        X509Bundle own = issue(right);
        try {
            KeyManager[] keys = own.toKeyManagerFactory().getKeyManagers();
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys, new TrustManager[] {own.toTrustManager()}, null);
            return context.getSocketFactory().createSocket(connected, null, connected.getPort(), true);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private static synchronized X509Bundle issue(String right) throws IOException {
        try {
            if (authority == null) {
                authority = TlsSamples.authority("tests");
            }
            return TlsSamples.certificate(right).buildIssuedBy(authority);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
