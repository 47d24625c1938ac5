// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.PathText;
import io.consenso.transport.netty.ClusterSecret;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/** Applies the properties and the customizers to the transport of a member or of a remote client. */
record NetworkSettings(
        ConsensoProperties properties,
        ConfigurableEnvironment environment,
        ObjectProvider<NettyOptionsCustomizer> customizers) {
    static final String SECRET_FILE = "consenso.secret-file";
    static final String BUNDLE = "consenso.tls.bundle";

    NettyOptions apply(NettyOptions.Builder network) {
        StartFailure.checking("consenso.cluster", network.cluster(properties.cluster())::build);
        Optional<Path> secret = secretFile();
        boolean hasBundle = StringUtils.hasText(properties.tls().bundle());
        if (secret.isPresent() && hasBundle) {
            throw new StartFailure(
                    "Both " + SECRET_FILE + " and " + BUNDLE + " are set, but a process has only one credential.",
                    "Remove one of them. The variable CONSENSO_SECRET_FILE also sets " + SECRET_FILE + ".");
        }
        secret.ifPresent(network::secretFile);
        network.insecure(properties.insecure());
        customizers.orderedStream().forEach(customizer -> customizer.customize(network));
        NettyOptions options = network.build();
        if (secret.isPresent() && !options.secretFile().equals(secret)) {
            throw new StartFailure(
                    SECRET_FILE + " is set, but a NettyOptionsCustomizer replaces it with another credential.",
                    "Remove one of them.");
        } else if (hasBundle && !options.usesTls()) {
            throw new StartFailure(
                    BUNDLE + " is set, but the connections would not be encrypted.",
                    "Do not exclude the TlsAutoConfiguration of Consenso.");
        } else if (!options.usesTls()) {
            IgnoredSettings.refuseThoseForTls(environment);
        }
        return options;
    }

    private Optional<Path> secretFile() {
        String value = properties.secretFile();
        // This check comes first, because the other messages quote the value.
        if (value != null && ClusterSecret.appearsIn(value)) {
            throw new StartFailure(
                    SECRET_FILE + " contains the secret or the client key itself.",
                    "Write it into a file, and set the property to the path of that file.");
        }
        return PropertyText.text(SECRET_FILE, value)
                .map(text -> StartFailure.checking(SECRET_FILE, () -> PathText.parse(text)));
    }

    static String security(NettyOptions options) {
        if (!options.usesTls()) {
            return "without TLS";
        }
        return options.insecure() ? "with and without TLS" : "with TLS";
    }

    static StartFailure failure(IOException cause, NettyOptions options) {
        return new StartFailure(
                "The transport of Consenso cannot start: " + cause.getMessage() + ".", remedy(options), cause);
    }

    private static String remedy(NettyOptions options) {
        if (options.usesTls() || options.insecure()) {
            return "Check " + (options.secretFile().isPresent() ? SECRET_FILE : "the settings of TLS")
                    + ", and that all modules of Netty have one version.";
        }
        String steps = options.isClient()
                ? "1. Issue a key with 'consenso secret client-key FILE --secret-file SECRET'.\n2. Copy the file here"
                : "1. Create a secret with 'consenso secret create FILE'.\n2. Copy the file to each member";
        String upgrade = options.isClient()
                ? ""
                : "If other members still run without it, also set consenso.insecure=true until all have it.\n";
        return "Beyond loopback, Consenso needs a credential:\n" + steps + ", and set " + SECRET_FILE
                + " to its path.\n" + upgrade + "For certificates of your own, set " + BUNDLE
                + ". For no protection, set consenso.insecure=true.";
    }
}
