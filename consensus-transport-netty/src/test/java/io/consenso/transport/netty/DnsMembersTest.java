// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.PeerId;
import io.consenso.transport.netty.internal.dns.FakeNameServer;
import io.consenso.transport.netty.internal.dns.NameServers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses its own settings and a name server on loopback. */
class DnsMembersTest {
    private static final String NAME = "_kv._tcp.test";
    private static final Map<PeerId, String> BOTH =
            Map.of(PeerId.of("a"), "a.test:7000", PeerId.of("b"), "b.test:7001");

    private FakeNameServer server;
    private NameServers servers;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        server = new FakeNameServer();
        server.services.put(NAME, List.of("a.test:7000", "B.Test:7001"));
        servers = new NameServers(directory.resolve("resolv.conf"), server.port());
        Files.writeString(servers.file(), "nameserver 127.0.0.1\nsearch near.test test\noptions ndots:2\n");
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    private Map<PeerId, String> read(String name) throws IOException {
        return new DnsMembers(name, servers, Duration.ofMinutes(1)).read();
    }

    private void assertFails(String name, String words) {
        assertThatIOException().isThrownBy(() -> read(name)).withMessageContaining(words);
    }

    @Test
    void eachRecordIsAMemberAndNoAnswerIsKept() throws IOException {
        assertThat(read(NAME)).isEqualTo(BOTH);
        server.services.put(NAME, List.of("c.test:1"));
        server.aliases.add(NAME);
        assertThat(read(NAME + ".")).isEqualTo(Map.of(PeerId.of("c"), "c.test:1"));
    }

    @Test
    void theSearchPassesAnUnknownNameButNoFailure() throws IOException {
        assertThat(read("_kv._tcp")).isEqualTo(BOTH);
        server.failing.add("_kv._tcp.near.test");
        assertFails("_kv._tcp", "127.0.0.1: the server fails with code 2");
    }

    @Test
    void anEmptyAnswerIsAFailure() throws IOException {
        assertFails("unknown.test", "unknown.test has no SRV record");
        server.services.put(NAME, List.of());
        assertFails(NAME, "has no SRV record");
        Files.writeString(servers.file(), "");
        assertFails(NAME, "names no name server");
    }

    @Test
    void aTruncatedAnswerIsCompletedOverTcpOrFails() throws IOException {
        server.truncatesUdp = true;
        assertThat(read(NAME)).isEqualTo(BOTH);
        server.answersTcp = false;
        assertFails(NAME, "truncated, and TCP fails");
    }

    @Test
    void aRecordThatIsNoMemberFailsTheWholeList() {
        for (String record : List.of("a.other.test:7000", ":7000", "b c.test:7000")) {
            server.services.put(NAME, List.of("a.test:7000", record));
            assertFails(NAME, "is no member");
        }
        assertThatIllegalArgumentException().isThrownBy(() -> read("a..b"));
    }

    /** A linked runtime may lack the module java.naming, which only the lookup of hosts needs. */
    @Test
    void theSourceOpensWithoutJndi() throws ReflectiveOperationException {
        ClassLoader withoutJndi = new ClassLoader(DnsMembers.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("javax.naming.")) {
                    throw new ClassNotFoundException(name);
                } else if (!name.startsWith(DnsMembers.class.getPackageName())) {
                    return super.loadClass(name, resolve);
                }
                try (InputStream in = DnsMembers.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
                    byte[] code = in.readAllBytes();
                    return defineClass(name, code, 0, code.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
        Class<?> source = withoutJndi.loadClass(DnsMembers.class.getName());
        assertThat(source.getMethod("of", String.class).invoke(null, "_kv._tcp.example.org"))
                .isInstanceOf(source);
    }
}
