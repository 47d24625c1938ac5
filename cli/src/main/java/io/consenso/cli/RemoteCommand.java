// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.client.ClientOptions;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that connects to running nodes. */
@NullUnmarked // picocli fills the fields
abstract class RemoteCommand extends PrintingCommand {
    @Option(
            names = "--at",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Where any member listens for its peers; commas separate several.")
    private List<String> addresses;

    @Option(
            names = "--timeout",
            defaultValue = "10",
            paramLabel = "TIME",
            description = "How long to look for the leader, in seconds or as in 500ms; 10 by default.")
    private Duration timeout;

    @Mixin
    private NetworkOptions network;

    NettyTransport connect() throws IOException {
        return network.bind(NettyOptions.client(addresses));
    }

    ClientOptions clientOptions() {
        return ClientOptions.defaults().withRequestTimeout(timeout);
    }

    Duration timeout() {
        return timeout;
    }
}
