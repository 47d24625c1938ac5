// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** The options of all commands that connect to a group. */
@NullUnmarked // picocli fills the fields
final class NetworkOptions {
    private static final String DEFAULT_CLUSTER = "default";

    @Option(
            names = "--cluster",
            defaultValue = DEFAULT_CLUSTER,
            paramLabel = "NAME",
            description = "The cluster in the options of the nodes. Unless set, that of the directory, or 'default'.")
    private String cluster;

    @Option(names = "--secret-file", paramLabel = "FILE", description = "The secret of the cluster, or a client key.")
    private Path secretFile;

    @Option(
            names = "--tls",
            paramLabel = "DIR",
            description = "In place of a secret: a directory with ca.crt, and tls.crt and tls.key or tls.p12.")
    private Path tls;

    @Option(
            names = "--insecure",
            fallbackValue = "true",
            description = "Allows connections without TLS beyond loopback.")
    private boolean insecure;

    NettyTransport bind(NettyOptions.Builder options) throws IOException {
        return bind(options, DEFAULT_CLUSTER);
    }

    /** Uses the stored cluster unless another one is named, because a transport and its storage may differ in it. */
    NettyTransport bind(NettyOptions.Builder options, String storedCluster) throws IOException {
        if (secretFile != null && tls != null) {
            throw new IllegalArgumentException(
                    "give only one of --secret-file (CONSENSO_SECRET_FILE) and --tls (CONSENSO_TLS)");
        } else if (secretFile != null) {
            options.secretFile(secretFile);
        } else if (tls != null) {
            options.tls(TlsOptions.in(tls));
        }
        options.insecure(insecure);
        return NettyTransport.bind(options.cluster(cluster.equals(DEFAULT_CLUSTER) ? storedCluster : cluster)
                .build());
    }
}
