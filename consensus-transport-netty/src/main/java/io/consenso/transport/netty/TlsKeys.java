// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static java.util.Objects.requireNonNull;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.spi.Surroundings;
import io.consenso.transport.netty.internal.tls.TlsFile;
import io.consenso.transport.netty.internal.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Certificates and a key for TLS 1.3 that the program has in memory; see {@link NettyOptions.Builder#tlsKeys}. The
 * transport checks them like the files of {@link TlsOptions}, and writes them nowhere. Immutable.
 */
public final class TlsKeys {
    /** What errors say in place of the name of a file. */
    private static final String NAME = "the supplied keys";

    private final TlsFiles encoded;

    private TlsKeys(TlsFile trusted, Optional<TlsFiles.Own> own, boolean acceptsAnonymousClients) {
        encoded = new TlsFiles(trusted, own, Map.of(), acceptsAnonymousClients);
    }

    /**
     * Returns keys for mutual TLS.
     *
     * @param trusted the certificates of the authorities
     * @param chain the certificate of this process and intermediate ones, in any order
     * @throws IllegalArgumentException if a list is empty, or if the key cannot be exported, like one in a hardware
     *     module
     */
    public static TlsKeys mutual(
            List<? extends Certificate> trusted, List<? extends Certificate> chain, PrivateKey key) {
        byte[] pkcs8 = key.getEncoded();
        if (pkcs8 == null) {
            throw new IllegalArgumentException("the private key cannot be exported");
        }
        TlsFiles.Own own = new TlsFiles.Own(encode(chain, "this process"), new TlsFile(NAME, Bytes.wrap(pkcs8)));
        return new TlsKeys(encode(trusted, "an authority"), Optional.of(own), false);
    }

    /**
     * Returns keys for a client without a certificate.
     *
     * @throws IllegalArgumentException if the list is empty
     */
    public static TlsKeys anonymous(List<? extends Certificate> trusted) {
        return new TlsKeys(encode(trusted, "an authority"), Optional.empty(), false);
    }

    /** Returns a copy that accepts clients without a certificate. */
    public TlsKeys withAnonymousClients() {
        return new TlsKeys(encoded.trusted(), encoded.own(), true);
    }

    /**
     * Returns the program's keys as files in DER, so that both take the same way through the checks. The program is
     * called in the surroundings that this thread has now.
     */
    static TlsFiles.Source asFiles(Callable<TlsKeys> keys) {
        Surroundings ofCaller = Surroundings.capture();
        return () -> {
            try {
                return requireNonNull(ofCaller.call(keys::call), "their source has returned null").encoded;
            } catch (Exception | LinkageError e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                throw TlsFile.unusable(NAME, ForeignText.reason(e), e);
            }
        };
    }

    private static TlsFile encode(List<? extends Certificate> certificates, String owner) {
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException("there is no certificate of " + owner);
        }
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        try {
            for (Certificate certificate : certificates) {
                der.writeBytes(certificate.getEncoded());
            }
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException(
                    "a certificate of " + owner + " is damaged: " + ForeignText.reason(e), e);
        }
        return new TlsFile(NAME, Bytes.wrap(der.toByteArray()));
    }
}
