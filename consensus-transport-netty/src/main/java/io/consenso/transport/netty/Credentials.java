// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.transport.netty.proto.Hello;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the other side of a TLS connection has proved.
 *
 * @param uris the URIs among the subject alternative names of its certificate
 */
record Credentials(boolean hasCertificate, List<String> uris) {
    static final String MEMBER = "consenso:member:";
    static final Credentials NONE = new Credentials(false, List.of());

    private static final String ADMIN = "consenso:admin";
    private static final Integer URI_NAME = 6;

    static Credentials of(X509Certificate certificate) throws CertificateException {
        return new Credentials(
                true,
                Stream.ofNullable(certificate.getSubjectAlternativeNames())
                        .flatMap(Collection::stream)
                        .filter(name -> URI_NAME.equals(name.get(0)))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList());
    }

    boolean isMember(String id) {
        return uris.contains(MEMBER + id);
    }

    /** A member can change its groups anyway. */
    boolean mayAdminister() {
        return uris.stream().anyMatch(uri -> uri.equals(ADMIN) || uri.startsWith(MEMBER));
    }

    /** Returns why the sender of this message is not who it claims to be. */
    Optional<String> refusal(Hello hello, TlsOptions options) {
        if (!hasCertificate && !(hello.getClient() && options.acceptsAnonymousClients())) {
            return Optional.of(hello.getFrom() + " has no certificate from a trusted authority");
        }
        return hello.getClient() || isMember(hello.getFrom())
                ? Optional.empty()
                : Optional.of("the certificate of " + hello.getFrom() + " lacks the URI " + MEMBER + hello.getFrom()
                        + "; it has " + uris);
    }
}
