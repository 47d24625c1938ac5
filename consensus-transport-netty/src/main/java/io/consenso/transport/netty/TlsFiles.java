// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The contents of the PEM files at one time. The certificate and the key are empty for an anonymous client. */
record TlsFiles(String trusted, String certificate, String key) {
    private static final Pattern KEY = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");
    private static final char[] NO_PASSWORD = {};

    static TlsFiles read(TlsOptions options) throws IOException {
        String trusted = Files.readString(options.trusted());
        TlsOptions.Identity own = options.identity().orElse(null);
        return own == null
                ? new TlsFiles(trusted, "", "")
                : new TlsFiles(trusted, Files.readString(own.certificate()), Files.readString(own.key()));
    }

    /**
     * Checks the files. The own certificate must be valid now, fit the key, and name this process if it is a member.
     */
    SSLContext toContext(NettyOptions options) throws GeneralSecurityException, IOException {
        KeyStore authorities = emptyStore();
        for (X509Certificate authority : certificates(trusted)) {
            authorities.setCertificateEntry("authority-" + authorities.size(), authority);
        }
        KeyStore own = emptyStore();
        if (options.tls().flatMap(TlsOptions::identity).isPresent()) {
            X509Certificate[] chain = certificates(certificate);
            chain[0].checkValidity();
            if (!options.isClient()
                    && !Credentials.of(chain[0]).isMember(options.self().value())) {
                throw new CertificateException("the certificate lacks the URI " + Credentials.MEMBER + options.self());
            }
            own.setKeyEntry("own", keyFor(chain[0]), NO_PASSWORD, chain);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance(Tls.PROTOCOL);
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** The store stays in memory. PKCS #12 would spend time on encrypting the key. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static X509Certificate[] certificates(String pem) throws CertificateException {
        X509Certificate[] found =
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8)))
                        .stream()
                        .map(X509Certificate.class::cast)
                        .toArray(X509Certificate[]::new);
        if (found.length == 0) {
            throw new CertificateException("a file contains no certificate");
        }
        return found;
    }

    private PrivateKey keyFor(X509Certificate own) throws GeneralSecurityException {
        Matcher pem = KEY.matcher(key);
        if (!pem.find()) {
            throw new GeneralSecurityException(
                    "the key is not unencrypted PKCS #8; convert it with: openssl pkcs8 -topk8 -nocrypt");
        }
        String algorithm = own.getPublicKey().getAlgorithm();
        PrivateKey parsed = KeyFactory.getInstance(algorithm)
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1))));
        // Certificate and key are not replaced at the same moment.
        Signature probe = Signature.getInstance(
                Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA").getOrDefault(algorithm, algorithm));
        probe.initSign(parsed);
        probe.update((byte) 1);
        byte[] signed = probe.sign();
        probe.initVerify(own.getPublicKey());
        probe.update((byte) 1);
        if (!probe.verify(signed)) {
            throw new GeneralSecurityException("the key does not belong to the certificate");
        }
        return parsed;
    }

    /** Does not show the key. */
    @Override
    public String toString() {
        return "TlsFiles";
    }
}
