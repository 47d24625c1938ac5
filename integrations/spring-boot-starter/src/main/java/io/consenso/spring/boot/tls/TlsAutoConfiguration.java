// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.tls;

import io.consenso.spring.boot.NettyOptionsCustomizer;
import io.consenso.spring.boot.Switches;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Encrypts the connections of a member or a remote client with the SSL bundle that {@code consenso.tls.bundle} names. */
@AutoConfiguration
public final class TlsAutoConfiguration {
    static final String BUNDLE = "consenso.tls.bundle";

    private static final String ANONYMOUS_CLIENTS = "consenso.tls.anonymous-clients";

    TlsAutoConfiguration() {}

    /** Has no condition: one that does not match, as for a bundle with the name "false", would leave plain TCP. */
    @Bean
    NettyOptionsCustomizer consensoTls(Environment environment, ObjectProvider<SslBundles> bundles) {
        String name = Binder.get(environment).bind(BUNDLE, String.class).orElse(null);
        boolean anonymous = Switches.find(environment, ANONYMOUS_CLIENTS).orElse(false);
        return options -> {
            if (name != null) {
                options.tlsKeys(new BundleKeys(having(name, bundles.getIfAvailable()), name, anonymous));
            } else if (anonymous) {
                throw new InvalidConfigurationPropertyValueException(
                        ANONYMOUS_CLIENTS, true, "It needs an SSL bundle. Set " + BUNDLE + " too, and no secret.");
            }
        };
    }

    private static SslBundles having(String name, @Nullable SslBundles bundles) {
        if (bundles == null) {
            throw new InvalidConfigurationPropertyValueException(
                    BUNDLE, name, "The application has no SSL bundles. Do not exclude SslAutoConfiguration.");
        }
        List<String> names = bundles.getBundleNames();
        if (!names.contains(name)) {
            throw new InvalidConfigurationPropertyValueException(
                    BUNDLE,
                    name,
                    "There is no such SSL bundle under spring.ssl.bundle.pem or spring.ssl.bundle.jks. "
                            + (names.isEmpty() ? "There is none at all." : "There are: " + String.join(", ", names)));
        }
        return bundles;
    }
}
