// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.SimpleStateMachine;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.kv.Kv;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.ClusterSecret;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Tries each kind of stranger against the ports of the README's program and of the key-value store. It needs the addresses
 * 10.77.0.1 to 3 and 99, and a host {@code one.test}, so only {@link StrangersTest} runs it.
 */
final class Strangers {
    private static final String MEMBERS = "a=10.77.0.1:7000, b=10.77.0.2:7000, c=10.77.0.3:7000";
    private static final String VALUE = "4111111111111111";
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory;
    private final Path secret;
    private final Path key;
    private final Path otherSecret;
    private final Path otherKey;

    private interface Credential extends UnaryOperator<NettyOptions.Builder> {}

    private Strangers(Path directory) throws IOException {
        this.directory = directory;
        secret = directory.resolve("secret");
        key = directory.resolve("key");
        otherSecret = directory.resolve("other-secret");
        otherKey = directory.resolve("other-key");
        ClusterSecret.create(secret);
        ClusterSecret.create(otherSecret);
        ClusterSecret.issueClientKey(secret, key);
        ClusterSecret.issueClientKey(otherSecret, otherKey);
    }

    public static void main(String[] args) {
        try {
            Strangers strangers = new Strangers(Path.of(args[0]));
            nothingStartsWithoutACredential();
            strangers.againstAnEmbeddedGroup();
            strangers.againstTheKeyValueStore();
            System.exit(0);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }

    private static void nothingStartsWithoutACredential() {
        for (String peers : List.of(MEMBERS, "a=one.test:7000")) {
            assertThatThrownBy(() -> NettyTransport.bind(PeerId.of("a"), peers))
                    .hasMessageContainingAll("consenso secret create", "CONSENSO_SECRET_FILE");
        }
        for (String address : List.of("10.77.0.1:7000", "one.test:7000")) {
            // The deadline is longer than the whole test.
            assertThatThrownBy(() -> call(NettyOptions.client(address), "counter", Duration.ofHours(1), Strangers::add))
                    .hasMessageContainingAll("consenso secret client-key", "CONSENSO_SECRET_FILE");
        }
    }

    private void againstAnEmbeddedGroup() throws Exception {
        Credential ours = options -> options.secretFile(secret);
        try (Member a = member("a", MEMBERS, "a", ours);
                Member _ = member("b", MEMBERS, "b", ours)) {
            try (Member c = member("c", MEMBERS, "c", ours)) {
                c.replica().awaitReady(LONG);
                c.replica().propose(Bytes.ofLong(7)).get();
            }
            List<Credential> impostors = List.of(
                    options -> options.insecure(true),
                    options -> options.secretFile(otherSecret),
                    options -> options.secretFile(otherSecret).insecure(true));
            for (Credential impostor : impostors) {
                String data = "impostor-" + impostors.indexOf(impostor);
                try (Member stray = member("c", MEMBERS.replace("0.3", "0.99"), data, impostor)) {
                    await(() -> stray.transport().stats().connectionsRefused()
                                    + stray.transport().stats().badFrames()
                            >= 6);
                    assertThat(stray.transport().stats().framesReceived()).isZero();
                    assertThat(stray.replica().health().isReady()).isFalse();
                }
            }
            assertThatThrownBy(() -> member("c", MEMBERS, "with-key", options -> options.secretFile(key)))
                    .hasMessageContaining("needs the secret");

            requireStrangersRefused(() -> NettyOptions.client("10.77.0.1:7000"), "counter");
            NettyOptions.Builder client = NettyOptions.client("10.77.0.1:7000");
            assertThatThrownBy(() -> call(client.secretFile(key), "counter", Duration.ofSeconds(2), Strangers::add))
                    .hasMessageContaining("servesClients");
            call(client.secretFile(secret), "counter", LONG, Strangers::backUp);
            assertThat(a.replica().propose(Bytes.ofLong(0)).get().toLong()).isEqualTo(7);
        }
    }

    private void requireStrangersRefused(Callable<NettyOptions.Builder> client, String group) throws Exception {
        // Every caller can get the certificate of the authority, and so trust the node.
        byte[] encoded = HexFormat.of().parseHex(Files.readString(key).split("-", -1)[3]);
        Certificate authority =
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
        List<Credential> strangers = List.of(
                options -> options.insecure(true),
                options -> options.secretFile(otherSecret),
                options -> options.secretFile(otherKey),
                options -> options.tlsKeys(() -> TlsKeys.anonymous(List.of(authority))));
        for (Credential stranger : strangers) {
            NettyOptions.Builder options = stranger.apply(client.call());
            assertThatThrownBy(() ->
                            call(options, group, LONG, open -> open.admin().status()))
                    .hasMessageContaining("cannot connect");
        }
    }

    private void againstTheKeyValueStore() throws Exception {
        Map<String, String> environment = Map.of("CONSENSO_SECRET_FILE", secret.toString());
        requireRefusedStart(kv("--resp=127.0.0.1:6379"), Map.of(), "consenso secret create");
        requireRefusedStart(kv("--resp=0.0.0.0:6379"), environment, "--resp-password-file");

        String password = "a password of the test";
        LocalProcess node = kv(
                "--resp=0.0.0.0:6379",
                "--http=0.0.0.0:8080",
                "--resp-password-file=" + Files.writeString(directory.resolve("password"), password));
        node.start(environment);
        try {
            await(() -> {
                try (Jedis owner = new Jedis("10.77.0.1", 6379)) {
                    owner.auth(password);
                    return owner.set("card", VALUE).equals("OK");
                } catch (JedisException _) {
                    assertThat(node.isRunning()).as("%s", node.logLines()).isTrue();
                    return false;
                }
            });
            try (Jedis stranger = new Jedis("10.77.0.1", 6379)) {
                assertThatThrownBy(() -> stranger.auth("guess")).hasMessageContaining("WRONGPASS");
                assertThatThrownBy(() -> stranger.get("card")).hasMessageContaining("NOAUTH");
                assertThatThrownBy(stranger::flushAll).hasMessageContaining("NOAUTH");
            }
            requireStrangersRefused(() -> NettyOptions.client("10.77.0.1:7001").cluster("kv"), "kv");
            NettyOptions.Builder application =
                    NettyOptions.client("10.77.0.1:7001").cluster("kv").secretFile(key);
            call(application, "kv", LONG, open -> open.admin().status());
            assertThatThrownBy(() -> call(application, "kv", LONG, Strangers::backUp))
                    .hasMessageContaining("administrator");
            for (String route : List.of("live", "ready", "metrics")) {
                try (InputStream page =
                        URI.create("http://10.77.0.1:8080/" + route).toURL().openStream()) {
                    assertThat(new String(page.readAllBytes(), UTF_8))
                            .doesNotContain(VALUE, password, "consenso-secret");
                }
            }
            assertThat(node.logLines().toString()).doesNotContain(VALUE, password, "consenso-secret");
        } finally {
            node.stop();
        }
    }

    private LocalProcess kv(String... flags) {
        List<String> arguments = Stream.concat(
                        Stream.of("node", "--id=a", "--peers=a=10.77.0.1:7001", "--data=" + directory.resolve("kv")),
                        Stream.of(flags))
                .toList();
        return new LocalProcess("kv", LocalProcess.java(Kv.class, arguments), directory.resolve("kv.log"));
    }

    private static void requireRefusedStart(LocalProcess node, Map<String, String> environment, String advice)
            throws Exception {
        node.start(environment);
        assertThat(node.process().waitFor(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(node.process().exitValue()).isNotZero();
        assertThat(node.logLines().toString()).contains(advice);
    }

    private static CompletableFuture<?> add(Client client) {
        return client.propose(Bytes.ofLong(1));
    }

    private static CompletableFuture<?> backUp(Client client) {
        return client.admin().backup(OutputStream.nullOutputStream());
    }

    private static void call(
            NettyOptions.Builder options,
            String group,
            Duration timeout,
            Function<Client, CompletableFuture<?>> request)
            throws Exception {
        try (NettyTransport transport = NettyTransport.bind(options.build());
                Client client =
                        Client.open(transport, group, ClientOptions.defaults().withRequestTimeout(timeout))) {
            request.apply(client).get();
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(LONG);
            Thread.sleep(50);
        }
    }

    private Member member(String id, String peers, String data, Credential credential) throws IOException {
        NettyTransport transport = NettyTransport.bind(
                credential.apply(NettyOptions.builder(PeerId.of(id), peers)).build());
        Node node = Node.start(transport, RocksStorage.at(directory.resolve(data)));
        var replica = node.replica("counter").engine(Raft.engine()).stateMachine(new Counter());
        return new Member(transport, node, Autopilot.start(replica, WantedMembers.of(MEMBERS)));
    }

    private record Member(NettyTransport transport, Node node, Autopilot autopilot) implements AutoCloseable {
        Replica replica() {
            return autopilot.replica();
        }

        @Override
        public void close() throws IOException {
            try (node) {
                autopilot.close();
            }
        }
    }

    private static final class Counter extends SimpleStateMachine<Long, Long> {
        private long value;

        Counter() {
            super(Codec.LONG, Codec.LONG);
        }

        @Override
        protected Long apply(Long amount) {
            value += amount;
            return value;
        }

        @Override
        protected Long answer() {
            return value;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(value)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = Bytes.readFrom(in).toLong();
        }
    }
}
