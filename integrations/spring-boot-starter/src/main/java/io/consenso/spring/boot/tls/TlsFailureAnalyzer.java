// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.tls;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Names the SSL bundle if the transport refuses its keys. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class TlsFailureAnalyzer implements FailureAnalyzer {
    private static final String REFUSAL = "cannot use TLS with the supplied keys: ";

    private final Environment environment;

    TlsFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof IOException && message.startsWith(REFUSAL)) {
                return Binder.get(environment)
                        .bind(TlsAutoConfiguration.BUNDLE, String.class)
                        .map(bundle -> analysis(bundle, message.substring(REFUSAL.length()), failure))
                        .orElse(null);
            }
        }
        return null;
    }

    private static FailureAnalysis analysis(String bundle, String reason, Throwable failure) {
        return new FailureAnalysis(
                "Consenso cannot use the SSL bundle '" + bundle + "': " + reason,
                "Correct the bundle under spring.ssl.bundle, or name another one in " + TlsAutoConfiguration.BUNDLE
                        + ". Its truststore holds the authorities of the cluster. On a member, its keystore holds a key"
                        + " and a valid certificate with the URI consenso:member:ID as a subject alternative name.",
                failure);
    }
}
