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
    @Option(names = "--group", required = true, paramLabel = "NAME", description = "The name of the group.")
    String group;

    @Option(
            names = "--cluster",
            defaultValue = "default",
            paramLabel = "NAME",
            description = "The cluster in the options of the nodes; 'default' unless set.")
    private String cluster;

    @Option(names = "--tls", paramLabel = "DIR", description = "A directory with ca.crt, tls.crt and tls.key.")
    private Path tls;

    NettyTransport bind(NettyOptions.Builder options) throws IOException {
        if (tls != null) {
            options.tls(TlsOptions.in(tls));
        }
        return NettyTransport.bind(options.cluster(cluster).build());
    }
}
