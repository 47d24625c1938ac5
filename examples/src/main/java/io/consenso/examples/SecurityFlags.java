// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** The flags that protect the transport of a node or of a remote client. */
@NullUnmarked // picocli fills the fields
public final class SecurityFlags {
    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "The secret of the cluster, from 'consenso secret create', or a client key."
                    + " By default, the file that CONSENSO_SECRET_FILE names.")
    private Path secretFile;

    @Option(
            names = "--tls",
            paramLabel = "DIR",
            description = "In place of the secret: a directory with ca.crt, and tls.crt and tls.key or tls.p12.")
    private Path tls;

    @Option(
            names = "--insecure",
            description =
                    "Allow connections to and from nodes without TLS. Everyone who reaches a node then has access.")
    private boolean isInsecure;

    /**
     * Applies the flags to the options, and returns these.
     *
     * @throws IllegalArgumentException if the flags name two credentials
     */
    public NettyOptions.Builder apply(NettyOptions.Builder network) {
        if (secretFile != null && tls != null) {
            throw new IllegalArgumentException("--secret-file contradicts --tls; give only one of them");
        } else if (secretFile != null) {
            network.secretFile(secretFile);
        } else if (tls != null) {
            network.tls(TlsOptions.in(tls));
        }
        return network.insecure(isInsecure);
    }
}
