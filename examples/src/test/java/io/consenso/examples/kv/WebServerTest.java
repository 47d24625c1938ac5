// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.kv.internal.server.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class WebServerTest {
    @SuppressWarnings("try") // the test uses the server through its socket
    @Test
    void noOtherSiteCanFrameAnAnswer() throws IOException {
        int port = LocalCluster.freePorts(1).getFirst();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (WebServer _ = new WebServer(address, exchange -> WebServer.answer(exchange, 200, "<b>"))) {
            assertThat(RespClient.exchange(port, "GET / HTTP/1.0\r\n\r\n"))
                    .containsIgnoringCase("X-Frame-Options: DENY")
                    .containsIgnoringCase("Content-Security-Policy: frame-ancestors 'none'")
                    .containsIgnoringCase("X-Content-Type-Options: nosniff");
        }
    }
}
