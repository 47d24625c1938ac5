// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ReadMode;
import io.consenso.examples.kv.FakeReplica;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class SlowReadersTest {
    private static final int READERS = 4;
    private static final int VALUES = 8;

    @Test
    void waitingRepliesNeedNoDirectMemoryIfItIsScarce(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        "-XX:MaxDirectMemorySize=10M",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SlowReadersTest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    public static void main(String[] args) throws IOException {
        String value = "$1000000\r\n" + "x".repeat(1_000_000) + "\r\n";
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (FakeReplica replica = new FakeReplica();
                RespServer server = RespServer.bind(
                        any, replica.backend(), ReadMode.LOCAL, ClientMemory.ofHeap(100), Passwords.NONE);
                Socket writer = send(server, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n" + value)) {
            assertThat(writer.getInputStream().read()).isEqualTo('+');
            List<Socket> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                readers.add(send(server, "GET k\r\n".repeat(VALUES)));
                assertThat(readers.get(i).getInputStream().read()).isEqualTo('$');
            }
            for (Socket reader : readers) {
                try (reader) {
                    reader.getInputStream().skipNBytes(VALUES * (long) value.length() - 1);
                    assertThat(reader.getInputStream().read()).isEqualTo(-1);
                }
            }
        }
    }

    private static Socket send(RespServer server, String requests) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(requests.getBytes(US_ASCII));
        socket.shutdownOutput();
        return socket;
    }
}
