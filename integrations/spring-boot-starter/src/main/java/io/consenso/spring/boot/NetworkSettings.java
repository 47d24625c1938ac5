// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Applies the properties and the customizers to the transport of a member or of a remote client. */
record NetworkSettings(String cluster, Environment environment, ObjectProvider<NettyOptionsCustomizer> customizers) {
    NettyOptions apply(NettyOptions.Builder network) {
        StartFailure.checking("consenso.cluster", network.cluster(cluster)::build);
        customizers.orderedStream().forEach(customizer -> customizer.customize(network));
        NettyOptions options = network.build();
        if (!options.usesTls()
                && StringUtils.hasText(Binder.get(environment)
                        .bind("consenso.tls.bundle", String.class)
                        .orElse(""))) {
            throw new StartFailure(
                    "consenso.tls.bundle is set, but the connections would not be encrypted.",
                    "Do not exclude the TlsAutoConfiguration of Consenso.");
        }
        return options;
    }

    static String security(NettyOptions options) {
        return options.usesTls() ? "with TLS" : "without TLS";
    }

    static StartFailure failure(IOException cause) {
        return new StartFailure(
                "The transport of Consenso cannot start: " + cause.getMessage() + ".",
                "Check the settings of TLS, and that all modules of Netty have one version.",
                cause);
    }
}
