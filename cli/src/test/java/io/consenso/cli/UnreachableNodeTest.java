// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
class UnreachableNodeTest {
    @ParameterizedTest
    @ValueSource(strings = {"status", "status --group orders"})
    void aRefusedConnectionIsNamedInPlaceOfAnyGuess(String command) throws IOException {
        // The socket reserves the port, but does not listen.
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "127.0.0.1:" + reserved.getLocalPort();
            StringWriter errors = new StringWriter();

            // The timeout may end before the first attempt to connect.
            PartitionedNodes.until(() -> {
                errors.getBuffer().setLength(0);
                int code = Consenso.commandLine(Map.of())
                        .setErr(new PrintWriter(errors, true))
                        .execute((command + " --timeout 2 --at " + address).split(" ", -1));

                assertThat(code).isEqualTo(Consenso.FAILED);
                return errors.toString().contains("Connection refused");
            });
            assertThat(errors.toString())
                    .contains("cannot connect to " + address + " (Connection refused)")
                    .doesNotContain("older build", "TLS");
        }
    }
}
