// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The PEM files for TLS 1.3. The transport reads them again each second. Changes apply to new connections.
 *
 * <p>A URI among the subject alternative names of a certificate says what its owner may do: {@code consenso:member:ID}
 * for the member with this id, {@code consenso:admin} for an administrator. Any other certificate is that of a client.
 * Host names are not checked.
 *
 * @param trusted the certificates of the authorities
 * @param identity the certificate and the key of this process; optional only for clients
 * @param acceptsAnonymousClients whether clients without a certificate may send commands and queries
 */
public record TlsOptions(Path trusted, Optional<Identity> identity, boolean acceptsAnonymousClients) {
    /**
     * The files that prove who a process is.
     *
     * @param certificate its certificate, followed by intermediate ones
     * @param key its private key, as unencrypted PKCS #8
     */
    public record Identity(Path certificate, Path key) {}

    /** Returns options for mutual TLS. */
    public static TlsOptions mutual(Path trusted, Path certificate, Path key) {
        return new TlsOptions(trusted, Optional.of(new Identity(certificate, key)), false);
    }

    /** Returns options for mutual TLS with the files {@code ca.crt}, {@code tls.crt} and {@code tls.key}. */
    public static TlsOptions in(Path directory) {
        return mutual(directory.resolve("ca.crt"), directory.resolve("tls.crt"), directory.resolve("tls.key"));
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
