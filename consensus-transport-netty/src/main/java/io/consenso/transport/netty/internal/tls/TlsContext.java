// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * What the JDK needs for connections, made from one version of the files.
 *
 * @param identity empty for an anonymous client
 */
record TlsContext(SSLContext ssl, X509TrustManager trust, Optional<OwnCertificate> identity) {
    private static final char[] NO_PASSWORD = {};

    /** In TLS 1.3, the cipher suite does not tell the type of the key. The JDK then uses this name too. */
    private static final String KEY_TYPE = "UNKNOWN";

    static TlsContext of(List<X509Certificate> trusted, Optional<OwnCertificate> identity)
            throws GeneralSecurityException, IOException {
        KeyStore authorities = emptyStore();
        for (X509Certificate authority : trusted) {
            authorities.setCertificateEntry("authority-" + authorities.size(), authority);
        }
        KeyStore own = emptyStore();
        if (identity.isPresent()) {
            X509Certificate[] chain = identity.get().chain().toArray(X509Certificate[]::new);
            own.setKeyEntry("own", identity.get().key(), NO_PASSWORD, chain);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext ssl = SSLContext.getInstance(Tls.PROTOCOL);
        ssl.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return new TlsContext(ssl, (X509TrustManager) trust.getTrustManagers()[0], identity);
    }

    /** Returns a context with the authorities of this one, and the own certificate of the other. */
    TlsContext withIdentityOf(TlsContext other) throws IOException {
        try {
            return of(List.of(trust.getAcceptedIssuers()), other.identity);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Returns whether this context trusts every authority that the other one trusts. */
    boolean trustsAllOf(TlsContext other) {
        return trust.equals(other.trust)
                || List.of(trust.getAcceptedIssuers()).containsAll(List.of(other.trust.getAcceptedIssuers()));
    }

    /** See {@link OwnCertificate#choiceEnd}. */
    Instant choiceEnd() {
        return identity.map(OwnCertificate::choiceEnd).orElse(Instant.MAX);
    }

    /** Returns when the first certificate of the own chain expires. */
    Optional<Instant> expiry() {
        return identity.flatMap(own -> expiryOf(own.chain()));
    }

    /** The store stays in memory. PKCS #12 would spend time on encrypting the key. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    /** Returns when the first of these certificates expires. */
    static Optional<Instant> expiryOf(List<X509Certificate> chain) {
        return chain.stream().map(one -> one.getNotAfter().toInstant()).min(Comparator.naturalOrder());
    }

    /**
     * Throws unless the certificate of the other side is valid and trusted now. The JDK remembers the signatures that
     * it has verified, so this is cheap after a handshake.
     */
    void check(List<X509Certificate> chain, boolean isDialed) throws CertificateException {
        // The JDK skips this for a certificate that is among the trusted ones itself.
        chain.getFirst().checkValidity();
        if (isDialed) {
            trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), KEY_TYPE);
        } else {
            trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), KEY_TYPE);
        }
    }
}
