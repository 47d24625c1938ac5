// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.SimpleStateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.DefaultFileRegion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Measures the direct memory of three nodes with long commands, a snapshot transfer, a restart and slow readers. */
final class DirectMemoryLoad {
    static final String DONE = "direct memory has stayed within its bound";

    private static final int GROUPS = 8;
    private static final int SLOW_READERS = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The shared buffer, four journals, four event loops, and the JDK's buffers for a few threads. */
    private static final long BYTES_MAX = (1028 << 10) + 4 * (68 << 10) + 4 * (64 << 10) + (256 << 10);

    private final Map<PeerId, InetSocketAddress> peers = RealGroup.freeAddresses();
    private final Random random = new Random(1);
    private final Path directory;
    private final String variant;

    private record Member(NettyTransport transport, Node node, List<Replica> replicas) {}

    private DirectMemoryLoad(Path directory, String variant) throws IOException {
        this.directory = directory;
        this.variant = variant;
    }

    /** Takes the directory for the data, and the name of the engine with an optional suffix {@code -tls}. */
    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> {
            thrown.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findAny()
                .orElseThrow();
        AtomicLong peak = new AtomicLong();
        var _ = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(
                        () -> peak.accumulateAndGet(direct.getTotalCapacity(), Math::max), 0, 5, TimeUnit.MILLISECONDS);
        new DirectMemoryLoad(Path.of(args[0]), args[1]).run();
        System.out.println("peak: " + (peak.get() >> 10) + " KiB");
        assertThat(peak.get()).isLessThan(BYTES_MAX);
        System.out.println(DONE);
        Runtime.getRuntime().halt(0);
    }

    private void run() throws Exception {
        if (variant.endsWith("-tls")) {
            // AES is very slow without the optimizing compiler.
            System.setProperty("jdk.tls.client.cipherSuites", "TLS_CHACHA20_POLY1305_SHA256");
            String tls = directory.resolve("tls").toString();
            ProcessBuilder script = new ProcessBuilder("../../examples/certificates", tls, "n0", "n1", "n2", "client");
            assertThat(script.inheritIO().start().waitFor()).isZero();
        }
        List<Member> members = List.of(start("n0"), start("n1"), start("n2"));
        for (Replica replica : members.get(2).replicas()) {
            replica.query(Bytes.EMPTY).join();
        }
        members.get(2).replicas().stream()
                .map(replica -> replica.propose(randomBytes(200_000)))
                .toList()
                .forEach(CompletableFuture::join);
        members.get(2).node().close();

        Bytes last = proposeRemotely(members.getFirst().transport().address());
        members.subList(0, 2)
                .forEach(member -> member.replicas().getFirst().checkpoint().join());
        List<Replica> restarted = start("n2").replicas();
        assertThat(restarted.get(0).query(Bytes.EMPTY).join()).isEqualTo(last);
        assertThat(restarted.get(1).query(Bytes.EMPTY).join())
                .isEqualTo(
                        members.getFirst().replicas().get(1).query(Bytes.EMPTY).join());
        serveSlowReaders(members.getFirst().transport(), last);
    }

    private Bytes proposeRemotely(String address) throws IOException {
        Bytes command = randomBytes(4 << 20);
        try (NettyTransport transport = bind(NettyOptions.client(address), "client");
                Client client =
                        Client.open(transport, "g0", ClientOptions.defaults().withRequestTimeout(TIMEOUT))) {
            client.propose(randomBytes(100)).join();
            client.propose(command).join();
            assertThat(client.query(Bytes.EMPTY).join()).isEqualTo(command);
        }
        return command;
    }

    /** Each socket gets the answer and a file, but reads them only after all earlier sockets have done so. */
    private void serveSlowReaders(NettyTransport transport, Bytes answer) throws IOException {
        Path file = Files.write(directory.resolve("file"), new byte[] {7});
        Channel server = transport
                .newServer()
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    @SuppressWarnings("FutureReturnValueIgnored") // the reader notices a failure
                    protected void initChannel(Channel channel) {
                        channel.write(channel.alloc().ioBuffer().writeBytes(answer.asByteBuffer()));
                        channel.writeAndFlush(new DefaultFileRegion(file.toFile(), 0, 1))
                                .addListener(ChannelFutureListener.CLOSE);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        List<Socket> readers = new ArrayList<>();
        for (int i = 0; i < SLOW_READERS; i++) {
            Socket reader = new Socket();
            reader.setReceiveBufferSize(64 << 10);
            reader.connect(server.localAddress());
            readers.add(reader);
        }
        for (Socket reader : readers) {
            try (InputStream in = reader.getInputStream()) {
                assertThat(Bytes.wrap(in.readNBytes(answer.length()))).isEqualTo(answer);
                assertThat(in.readAllBytes()).containsExactly(7);
            }
        }
    }

    private Member start(String id) throws IOException {
        NettyTransport transport = bind(NettyOptions.builder(PeerId.of(id), peers), id);
        Node node = Node.start(transport, RocksStorage.at(directory.resolve(id)));
        // On a busy machine, heartbeats wait for seconds while a long frame is encrypted.
        RaftOptions raft =
                RaftOptions.builder().electionTimeout(Duration.ofSeconds(8)).build();
        EngineFactory<?> engine = variant.startsWith("paxos") ? Paxos.engine() : Raft.engine(raft);
        ReplicaOptions options = ReplicaOptions.builder()
                .servesClients(true)
                .trailingEntries(0)
                .requestTimeout(TIMEOUT)
                .build();
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < GROUPS; i++) {
            replicas.add(node.replica("g" + i)
                    .engine(engine)
                    .stateMachine(new Register())
                    .options(options)
                    .start());
        }
        return new Member(transport, node, replicas);
    }

    private NettyTransport bind(NettyOptions.Builder options, String name) throws IOException {
        if (variant.endsWith("-tls")) {
            options.tls(TlsOptions.in(directory.resolve("tls").resolve(name)));
        }
        return NettyTransport.bind(options.idleTimeout(TIMEOUT).build());
    }

    private Bytes randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static final class Register extends SimpleStateMachine<Bytes, Bytes> {
        private Bytes value = Bytes.EMPTY;

        Register() {
            super(Codec.BYTES, Codec.BYTES);
        }

        @Override
        protected Bytes apply(Bytes command) {
            value = command;
            return Bytes.EMPTY;
        }

        @Override
        protected Bytes answer() {
            return value;
        }

        @Override
        public Snapshot snapshot() {
            return value::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = Bytes.readFrom(in);
        }
    }
}
