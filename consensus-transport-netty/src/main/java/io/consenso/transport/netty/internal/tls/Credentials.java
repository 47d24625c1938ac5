// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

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
 * @param chain its certificate and those of its issuers; empty if it has none
 * @param uris the URIs among the subject alternative names of its certificate
 */
record Credentials(List<X509Certificate> chain, List<String> uris) {
    static final String MEMBER = "consenso:member:";
    static final String ADMIN = "consenso:admin";
    static final String CLIENT = "consenso:client";
    static final Credentials NONE = new Credentials(List.of(), List.of());

    private static final Integer URI_NAME = 6;

    static Credentials of(List<X509Certificate> chain) throws CertificateException {
        return new Credentials(
                chain,
                Stream.ofNullable(chain.getFirst().getSubjectAlternativeNames())
                        .flatMap(Collection::stream)
                        .filter(name -> URI_NAME.equals(name.get(0)))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList());
    }

    boolean hasCertificate() {
        return !chain.isEmpty();
    }

    boolean isMember(String id) {
        return uris.contains(MEMBER + id);
    }

    boolean mayAdminister() {
        return uris.contains(ADMIN);
    }

    /** Returns why the sender of this message is not who it claims to be. */
    Optional<String> refusal(Hello hello, boolean acceptsAnonymousClients) {
        if (hello.getClient() && acceptsAnonymousClients) {
            return Optional.empty();
        } else if (!hasCertificate()) {
            return Optional.of(hello.getFrom() + " has no certificate from a trusted authority, or has another secret");
        }
        boolean isAdmitted = hello.getClient() ? mayBeClient() : isMember(hello.getFrom());
        String needed = hello.getClient() ? CLIENT : MEMBER + hello.getFrom();
        return isAdmitted
                ? Optional.empty()
                : Optional.of(
                        "the certificate of " + hello.getFrom() + " lacks the URI " + needed + "; it has " + uris);
    }

    /** The authority may also issue certificates for other purposes, which must not get in. */
    private boolean mayBeClient() {
        return uris.stream().anyMatch(uri -> uri.equals(CLIENT) || uri.equals(ADMIN) || uri.startsWith(MEMBER));
    }
}
