// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.transport.netty.internal.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The files for TLS 1.3. The transport reads them again each second. Changes apply to new connections.
 *
 * <p>Each file is PEM, DER, PKCS #12 or JKS, whatever its name is. The password of a key store is that of {@link
 * NettyOptions.Builder#tlsPassword}, or the first line of the file {@code tls.password} beside the store.
 *
 * <p>A URI among the subject alternative names of a certificate says what its owner may do: {@code consenso:member:ID}
 * for the member with this id, {@code consenso:admin} for an administrator, and {@code consenso:client} for a client. A
 * certificate without such a URI counts as none. Host names are not checked.
 *
 * @param trusted the certificates of the authorities
 * @param identity the certificate and the key of this process; optional only for clients
 * @param acceptsAnonymousClients whether clients without a certificate may send commands and queries
 */
public record TlsOptions(Path trusted, Optional<Identity> identity, boolean acceptsAnonymousClients) {
    /**
     * The files that prove who a process is.
     *
     * @param certificate its certificate and intermediate ones, in any order
     * @param key its private key, in a key store or as unencrypted PKCS #1, SEC 1 or PKCS #8; may be the same file
     */
    public record Identity(Path certificate, Path key) {}

    /** Returns options for mutual TLS. */
    public static TlsOptions mutual(Path trusted, Path certificate, Path key) {
        return new TlsOptions(trusted, Optional.of(new Identity(certificate, key)), false);
    }

    /**
     * Returns options for mutual TLS with the files {@code ca.crt}, {@code tls.crt} and {@code tls.key}. While there is
     * no {@code tls.key}, certificate and key are both in {@code tls.p12} or, without that file, in {@code tls.crt}.
     */
    public static TlsOptions in(Path directory) {
        return mutual(directory.resolve("ca.crt"), directory.resolve("tls.crt"), directory.resolve(TlsFiles.KEY));
    }

    /** Returns options for a client without a certificate. */
    public static TlsOptions anonymous(Path trusted) {
        return new TlsOptions(trusted, Optional.empty(), false);
    }

    /** Returns a copy that accepts clients without a certificate. */
    public TlsOptions withAnonymousClients() {
        return new TlsOptions(trusted, identity, true);
    }
}
