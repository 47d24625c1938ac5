// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Adds TLS to connections, with the newest files that were usable. Thread-safe. */
final class Tls {
    static final String PROTOCOL = "TLSv1.3";

    private final NettyOptions options;
    private final TlsOptions paths;
    private final RateLimitedLog log;
    private final AtomicBoolean isReloading = new AtomicBoolean();
    private volatile TlsFiles files;
    private volatile SSLContext context;

    Tls(NettyOptions options, RateLimitedLog log) throws IOException {
        this.options = options;
        this.log = log;
        paths = options.tls().orElseThrow();
        try {
            files = TlsFiles.read(paths);
            context = files.toContext(options);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(unusable(paths, e), e);
        }
    }

    private static String unusable(TlsOptions paths, Exception cause) {
        return "cannot use TLS with "
                + paths.identity().map(TlsOptions.Identity::certificate).orElse(paths.trusted()) + ": "
                + describe(cause);
    }

    /** Reads the files again on another thread, because a disk may block. */
    void reload(Executor threads) {
        if (!isReloading.get()) {
            threads.execute(this::reloadNow);
        }
    }

    private void reloadNow() {
        if (!isReloading.compareAndSet(false, true)) {
            return;
        }
        try {
            TlsFiles now = TlsFiles.read(paths);
            if (!now.equals(files)) {
                context = now.toContext(options);
                files = now;
                log.reset("tls loaded");
                log.info("tls loaded", "new connections use the changed TLS files");
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            log.warn("tls", unusable(paths, e) + "; the previous files stay in use");
        } finally {
            isReloading.set(false);
        }
    }

    void secure(Channel channel, boolean isDialed) {
        SSLEngine engine = context.createSSLEngine();
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        engine.setUseClientMode(isDialed);
        // Not "need": the handshake of this transport refuses a missing certificate with a clear reason.
        engine.setWantClientAuth(true);
        channel.pipeline().addFirst(new SslHandler(engine));
    }

    Credentials credentials(Channel channel) {
        try {
            return Credentials.of((X509Certificate) channel.pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession()
                    .getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return Credentials.NONE;
        }
    }

    /** Returns a text for the operator if TLS has caused this error. */
    Optional<String> failure(Throwable error) {
        boolean isTls = error instanceof SSLException || error.getCause() instanceof SSLException;
        return isTls ? Optional.of("TLS failed: " + describe(error)) : Optional.empty();
    }

    private static String describe(Throwable error) {
        if (error.getCause() != null) {
            return describe(error.getCause());
        } else if (error instanceof NotSslRecordException) {
            return "the other side does not use TLS";
        } else if (error instanceof CertificateExpiredException) {
            return "the certificate has expired (" + error.getMessage() + ")";
        } else if (error instanceof CertificateNotYetValidException) {
            return "the certificate is not valid yet (" + error.getMessage() + ")";
        } else if (error instanceof FileSystemException) {
            return "cannot read " + error.getMessage();
        }
        return RateLimitedLog.reason(error);
    }
}
