// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static io.consenso.tests.fixtures.AnyInput.checkText;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterProperty;

/** Gives any input to the decoder of answers and to the readers of system files. Opens no socket. */
class DnsInputProperties {

    private final Path file = Files.createTempFile("transport", "");

    DnsInputProperties() throws IOException {}

    @AfterProperty
    void delete() throws IOException {
        Files.delete(file);
    }

    @Property(tries = 200)
    void answersOfNameServers(@ForAll Random random) throws Exception {
        SrvQuery query = new SrvQuery("kv.example");
        // One record: a pointer to the question, SRV, IN, a time to live, and port 7000 of a.kv.example.
        byte[] record = HexFormat.of().parseHex("c00c00210001" + "0000001e000a" + "000000001b58" + "0161c00c");
        ByteBuffer answer = ByteBuffer.allocate(query.encode().length + record.length);
        answer.put(query.encode()).put(record).putShort(2, (short) 0x8180).putShort(6, (short) 1);
        assertThat(query.targets(answer.flip())).hasSize(1);
        checkBytes(random, List.of(answer.array()), IOException.class, bytes -> query.targets(ByteBuffer.wrap(bytes)));
    }

    @Property(tries = 200)
    void hostsFiles(@ForAll Random random) throws Exception {
        checkText(random, List.of("127.0.0.1\tlocalhost db # one\r\n::1 DB\nfe80::1%eth0 db\n"), text -> {
            Files.writeString(file, text, UTF_8);
            assertThat(withoutError(() -> new HostsFile(file).lookUp("db")))
                    .doesNotHaveDuplicates()
                    .allMatch(address -> address.getHostName().equals("db"));
        });
    }

    @Property(tries = 200)
    void settingsOfNameServers(@ForAll Random random) throws Exception {
        String sample =
                "nameserver 127.0.0.1\nnameserver ::1 ; two\nsearch a.example b.example\noptions ndots:5 edns0\n";
        checkText(random, List.of(sample), text -> {
            Files.writeString(file, text, UTF_8);
            List<List<String>> settings = withoutError(() -> HostsFile.lines(file, words -> words.size() > 1));
            assertThat(withoutError(() -> new NameServers(file, NameServers.PORT).servers(settings)))
                    .matches("(dns://[0-9A-Fa-f.:\\[\\]]+:53 ?)*");
            assertThat(withoutError(() -> NameServers.fullNames("db", settings)))
                    .contains("db")
                    .allMatch(name -> name.startsWith("db"));
        });
    }

    @Example
    void aHostsFileMayBeSavedByAnEditorOfWindows() throws IOException {
        Files.writeString(file, "\uFEFF10.0.0.1 db\r\n10.0.0.2 DB\r\n10.0.0.3 other # \u00c5 db\r\n", UTF_8);
        assertThat(new HostsFile(file).lookUp("db"))
                .map(InetAddress::getHostAddress)
                .containsExactly("10.0.0.1", "10.0.0.2");
    }

    /** The readers of system files skip what they do not understand. */
    private static <T> T withoutError(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw new AssertionError(e);
        }
    }
}
