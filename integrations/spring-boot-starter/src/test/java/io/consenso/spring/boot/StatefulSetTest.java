// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.kubernetes.StatefulSetMembers;
import io.consenso.transport.netty.Resolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the source {@code statefulset:} with an API server on loopback. */
@Tag("process")
class StatefulSetTest {
    private static final String PASSWORD = "password";

    @TempDir
    Path account;

    @Test
    void theTransportFindsAPodWithoutDns() throws Exception {
        HttpsServer api = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.setHttpsConfigurator(new HttpsConfigurator(createAccount()));
        api.createContext("/api/v1/namespaces/shop/pods/tally-1", exchange -> {
            byte[] pod = "{\"status\":{\"podIP\":\"127.0.0.9\"}}".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, pod.length);
            exchange.getResponseBody().write(pod);
            exchange.close();
        });
        api.start();
        try (StatefulSetMembers pods = StatefulSetMembers.at("tally", 7000, api.getAddress(), account)) {
            Peers peers =
                    new Peers(PeerId.of("tally-0"), Addresses.parsePeers("tally-0=127.0.0.1:7000"), Optional.of(pods));
            Resolver resolver = peers.network().build().resolver().orElseThrow();
            InetSocketAddress other = InetSocketAddress.createUnresolved("tally-1.tally.shop.svc", 7000);

            // The first request of a busy JVM can miss its deadline, and the resolver would then ask DNS.
            Apps.eventually(() -> assertThat(pods.locate(other)).isPresent());

            assertThat(resolver.resolve(other)).map(Addresses::format).containsExactly("127.0.0.9:7000");
            assertThat(resolver.resolve(Addresses.parse("127.0.0.2:7000")))
                    .map(Addresses::format)
                    .containsExactly("127.0.0.2:7000");
        } finally {
            api.stop(0);
        }
    }

    /** Writes the files of the service account, and returns the keys of the server. */
    private SSLContext createAccount() throws Exception {
        Path file = account.resolve("server.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=api",
                        "-ext",
                        "san=ip:" + InetAddress.getLoopbackAddress().getHostAddress(),
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        String certificate = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("mykey").getEncoded());
        Files.writeString(
                account.resolve("ca.crt"),
                "-----BEGIN CERTIFICATE-----\n" + certificate + "\n-----END CERTIFICATE-----\n");
        Files.writeString(account.resolve("namespace"), "shop");
        Files.writeString(account.resolve("token"), "token");
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
