// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.transport.netty.Resolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses its own files, a name server on loopback, and a map in place of the JDK. */
class SystemResolverTest {
    private static final String KUBERNETES = "search ns.svc.test svc.test\noptions timeout:1 ndots:5\n";

    private final Map<String, String> ofJdk = new HashMap<>();
    private FakeNameServer server;
    private Path hosts;
    private Path settings;
    private Resolver resolver;
    private long nowNanos;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        server = new FakeNameServer();
        hosts = directory.resolve("hosts");
        settings = directory.resolve("resolv.conf");
        configure("");
        resolver = new SystemResolver(
                new HostsFile(hosts),
                new NameServers(settings, server.port()),
                name -> HostsFile.address(name, ofJdk.getOrDefault(name, "")).stream()
                        .toList(),
                () -> nowNanos);
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void aChangedNameComesBeforeTheAddressThatTheJdkStillHas() {
        server.names.put("b.test", List.of("127.0.0.8"));
        ofJdk.put("b.test", "127.0.0.8");
        assertThat(resolveLater("b.test")).containsExactly("127.0.0.8");
        server.names.put("b.test", List.of("127.0.0.2"));
        assertThat(resolveLater("b.test")).containsExactly("127.0.0.2", "127.0.0.8");
    }

    @Test
    void anUnknownNameIsAskedForAgainButNotAtEachAttempt() {
        assertThat(resolveLater("b.test")).isEmpty();
        server.names.put("b.test", List.of("127.0.0.2"));
        assertThat(resolve("b.test")).isEmpty();
        assertThat(server.asked).hasSize(1);
        assertThat(resolveLater("b.test")).containsExactly("127.0.0.2");
    }

    @Test
    void theHostsFileIsReadAgainAndComesFirst() throws IOException {
        server.names.put("b.test", List.of("127.0.0.9"));
        Files.writeString(hosts, "127.0.0.8 b.test\n");
        assertThat(resolveLater("b.test")).containsExactly("127.0.0.8");
        Files.writeString(hosts, """
                # 127.0.0.3 b.test

                127.0.0.4 a.test # b.test
                ::1 b.test
                nonsense b.test
                  127.0.0.2\tb B.Test
                """);
        assertThat(resolveLater("b.test")).containsExactly("127.0.0.2", "0:0:0:0:0:0:0:1");
        assertThat(server.asked).isEmpty();
    }

    /** With {@code hosts: dns files} in nsswitch.conf, the hosts file is only the last resort of the system. */
    @Test
    void theHostsFileDoesNotHideTheAnswerOfTheSystem() throws IOException {
        Files.writeString(hosts, "127.0.0.8 b.test\n");
        ofJdk.put("b.test", "127.0.0.2");
        assertThat(resolveLater("b.test")).containsExactly("127.0.0.8", "127.0.0.2");
    }

    @ParameterizedTest
    @CsvSource({
        "b, 1, b.one.test b.two.test b",
        "b.kv, 1, b.kv b.kv.one.test b.kv.two.test",
        "b.kv, 5, b.kv.one.test b.kv.two.test b.kv",
        "b.kv., 5, b.kv"
    })
    void searchDomainsAreTriedInTheOrderThatNdotsSets(String name, int ndots, String asked) throws IOException {
        configure("domain ignored.test\nsearch one.test two.test. .\noptions ndots:" + ndots + "\n");
        assertThat(resolveLater(name)).isEmpty();
        assertThat(String.join(" ", server.asked)).isEqualTo(asked);
    }

    @Test
    void theSearchEndsAtTheFirstNameWithAnAddress() throws IOException {
        configure(KUBERNETES);
        server.names.put("b.kv.ns.svc.test", List.of());
        server.names.put("b.kv.svc.test", List.of("::1", "127.0.0.2", "127.0.0.3"));
        server.aliases.add("b.kv.svc.test");
        server.names.put("b.kv", List.of("127.0.0.9"));
        assertThat(resolveLater("b.kv")).containsExactly("127.0.0.2", "127.0.0.3", "0:0:0:0:0:0:0:1");
    }

    @Test
    void theJdkAnswersIfTheNameServerFails() throws IOException {
        configure(KUBERNETES);
        server.failing.add("b.ns.svc.test");
        server.names.put("b.svc.test", List.of("127.0.0.9"));
        ofJdk.put("b", "127.0.0.2");
        assertThat(resolveLater("b")).containsExactly("127.0.0.2");
    }

    @Test
    void theJdkAnswersOnASystemWithoutTheFiles() throws IOException {
        Files.delete(settings);
        ofJdk.put("b", "127.0.0.2");
        assertThat(resolveLater("b")).containsExactly("127.0.0.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2", "127.2", "[::1]", "a:b", "a/b", "a..b", ""})
    void onlyHostNamesReachTheNameServer(String text) {
        assertThat(resolveLater(text)).isEmpty();
        assertThat(server.asked).isEmpty();
    }

    private void configure(String lines) throws IOException {
        Files.writeString(settings, "; generated\nnameserver 127.0.0.1\n" + lines);
    }

    private List<String> resolveLater(String name) {
        nowNanos += SystemResolver.KEEP_NANOS;
        return resolve(name);
    }

    private List<String> resolve(String name) {
        try {
            List<InetSocketAddress> found = resolver.resolve(InetSocketAddress.createUnresolved(name, 7000));
            assertThat(found).isNotEmpty().allMatch(address -> address.getPort() == 7000);
            return found.stream()
                    .map(InetSocketAddress::getAddress)
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
