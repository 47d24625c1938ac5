// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * A side of a connection on which this process shows its certificate. Predicts whether the other side accepts it. The
 * prediction assumes that all members trust the same authorities, which is usual but not required.
 */
enum CertificateUse {
    ACCEPTING("serverAuth", "1.3.6.1.5.5.7.3.1"),
    DIALING("clientAuth", "1.3.6.1.5.5.7.3.2");

    private static final String ANY_USAGE = "2.5.29.37.0";

    private final String usage;
    private final String oid;

    CertificateUse(String usage, String oid) {
        this.usage = usage;
        this.oid = oid;
    }

    /** Returns the uses of a remote client or of a member. */
    static List<CertificateUse> of(boolean isClient) {
        return isClient ? List.of(DIALING) : List.of(values());
    }

    /** Returns the {@link #fault} of the first use of a remote client or of a member that has one. */
    static Optional<String> firstFault(TlsContext context, boolean isClient) {
        return of(isClient).stream()
                .flatMap(use -> use.fault(context, isClient).stream())
                .findFirst();
    }

    /** Returns why members would refuse the own certificate in this use, and the remedy. Empty without a certificate. */
    Optional<String> fault(TlsContext context, boolean isClient) {
        return context.identity().flatMap(own -> fault(own.chain(), context, isClient));
    }

    private Optional<String> fault(List<X509Certificate> chain, TlsContext context, boolean isClient) {
        boolean isAllowed = true;
        try {
            List<String> usages = chain.getFirst().getExtendedKeyUsage();
            isAllowed = usages == null || usages.contains(oid) || usages.contains(ANY_USAGE);
            if (!isClient) {
                context.check(chain, this == ACCEPTING);
                return Optional.empty();
            }
            // Clients may have an authority of their own, which only the members need to trust.
            chain.getFirst().checkValidity();
        } catch (CertificateException | RuntimeException e) {
            if (isAllowed) {
                return Optional.of(Tls.describe(e) + "; add its authority to the trusted ones (ca.crt) everywhere,"
                        + " put the intermediate certificates after it, or issue another one");
            }
        }
        return isAllowed
                ? Optional.empty()
                : Optional.of("it lacks the extended key usage " + usage + "; issue one with "
                        + (isClient ? usage : "both serverAuth and clientAuth"));
    }
}
