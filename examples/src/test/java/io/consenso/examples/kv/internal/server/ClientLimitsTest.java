// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static io.consenso.examples.kv.internal.server.RespClient.bulk;
import static io.consenso.examples.kv.internal.server.RespClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ReadMode;
import io.consenso.examples.kv.FakeReplica;
import io.consenso.examples.kv.KvStore;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the bounds on the memory of clients. The test runs the connections and the store, on one thread. */
@SuppressWarnings("FutureReturnValueIgnored") // embedded channels complete at once
class ClientLimitsTest {
    private static final int POOL_BYTES = 1 << 20;
    private static final String LONG = "v".repeat(100_000);

    private final ClientMemory memory = new ClientMemory(POOL_BYTES, 1_000);
    private final KvStore store = new KvStore();
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Queue<Runnable> replica = new ArrayDeque<>();
    private final ReadyConnections ready = new ReadyConnections(loop::add, Runnable::run);
    private final List<Client> clients = new ArrayList<>();
    private final List<Op> log = new ArrayList<>();
    private long lentBytesMax;

    private final Backend backend = new Backend(
            "a",
            (command, _) -> submit(() -> apply(command)),
            (query, _) -> submit(() -> store.query(query)),
            () -> FakeReplica.longestValueBytes(store),
            Runnable::run,
            null,
            List::of);

    private final class Client extends ChannelOutboundHandlerAdapter {
        private final EmbeddedChannel channel = new EmbeddedChannel(this);
        private final RespConnection connection = new RespConnection(
                channel,
                new RespConnection.Shared(new GroupService(backend), ReadMode.LINEARIZABLE, memory),
                new Session(1, Passwords.NONE),
                memory.open().orElseThrow(),
                ready);
        private final StringBuilder received = new StringBuilder();
        private final Queue<ChannelPromise> unread = new ArrayDeque<>();
        private final ByteBuf unsent = Unpooled.buffer();
        private boolean reads = true;

        Client send(String text) {
            unsent.writeCharSequence(text, StandardCharsets.ISO_8859_1);
            return this;
        }

        /** Does what the socket would do next. Returns false if that is nothing. */
        boolean step() {
            channel.runPendingTasks();
            if (!unread.isEmpty() && (reads || !channel.isOpen())) {
                unread.remove().setSuccess();
            } else if (unsent.isReadable()
                    && channel.isOpen()
                    && channel.config().isAutoRead()) {
                channel.writeInbound(unsent.readRetainedSlice(Math.min(8 << 10, unsent.readableBytes())));
            } else {
                return false;
            }
            return true;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            ByteBuf data = (ByteBuf) message;
            received.append(data.toString(StandardCharsets.ISO_8859_1));
            data.release();
            unread.add(promise);
        }
    }

    private Client connect() {
        Client client = new Client();
        client.channel.pipeline().addLast(client.connection);
        clients.add(client);
        return client;
    }

    private Bytes apply(Bytes command) {
        log.add(KvCommand.decode(command).op());
        return store.apply(new Command(log.size(), 0, 0, 0, command));
    }

    private CompletableFuture<Bytes> submit(Supplier<Bytes> work) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        replica.add(() -> future.complete(work.get()));
        return future;
    }

    private void runConnections() {
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = false;
            for (Client client : clients) {
                hasMoved |= client.step();
            }
            hasMoved |= drain(loop);
        }
    }

    private boolean drain(Queue<Runnable> tasks) {
        boolean any = !tasks.isEmpty();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            lentBytesMax = Math.max(lentBytesMax, memory.lentBytes());
        }
        return any;
    }

    private void settle() {
        runConnections();
        while (drain(replica)) {
            runConnections();
        }
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            if (memory.pollShortage()) {
                clients.stream().filter(client -> client.channel.isOpen()).forEach(client -> client.connection.check());
            }
            settle();
        }
    }

    private String call(String text) {
        Client client = connect().send(text);
        settle();
        return client.received.toString();
    }

    @AfterEach
    void everythingIsGivenBack() {
        clients.forEach(client -> client.channel.close().syncUninterruptibly());
        settle();
        assertThat(memory.lentBytes()).isZero();
        assertThat(memory.connections()).isZero();
    }

    @Test
    void aPipelineOfLongAnswersIsServedWithinThePool() {
        call(request("SET", "k", LONG));
        assertThat(call("GET k\nGET none\nPING\n".repeat(50) + "SET k v\nGET k\n"))
                .isEqualTo((bulk(LONG) + "$-1\r\n+PONG\r\n").repeat(50) + "+OK\r\n" + bulk("v"));
        assertThat(lentBytesMax).isBetween((long) LONG.length(), POOL_BYTES / 2L);
    }

    @Test
    void aTransactionHoldsItsMemoryUntilItEnds() {
        store.versionRaised(KvCommand.VERSION);
        for (String end : List.of("EXEC\n", "DISCARD\n", "NOTHING\n")) {
            Client client = connect().send("MULTI\n" + request("SET", "k", LONG).repeat(20));
            settle();
            assertThat(memory.lentBytes()).isGreaterThan(20L * LONG.length());
            client.send(end);
            settle();
            assertThat(memory.lentBytes()).isZero();
        }
        assertThat(log).containsExactly(Op.TRANSACTION);
    }

    @Test
    void anIdleTransactionIsClosedWhenOthersNeedItsMemory() {
        Client idle = connect().send("MULTI\n" + request("SET", "k", LONG).repeat(20));
        settle();
        Client other = connect().send(request("SET", "k", LONG));
        settle();
        check(RespConnection.STALLED_CHECKS_MAX + 1);
        assertThat(idle.channel.isOpen()).isFalse();
        assertThat(other.received).hasToString("+OK\r\n");
        assertThat(log).containsExactly(Op.SET);
    }

    @Test
    void onlyReadsWithShortRepliesFollowAWriteIntoTheLog() {
        call("SET a 1\nGET a\nKEYS *\n");
        assertThat(log).containsExactly(Op.SET, Op.GET);
        log.clear();
        assertThat(call(request("SET", "k", LONG) + "MGET k k\n")).endsWith(bulk(LONG));
        assertThat(call("SET a 2\nMGET" + " k".repeat(100_000 / 4) + "\n"))
                .startsWith("+OK\r\n-ERR reply longer than ");
        assertThat(log).containsExactly(Op.SET, Op.SET);
    }

    @Test
    void aRepeatedReadIsNotFollowedByAnOlderAnswer() {
        call(request("MSET", "k", LONG, "n", "1"));
        Client reader = connect().send("GET k\nGET n\n");
        runConnections();
        drain(replica);
        apply(new KvCommand(Op.DEL, Bytes.ofUtf8("k"), Bytes.ofUtf8("n")).encode());
        settle();
        assertThat(reader.received).hasToString("$-1\r\n$-1\r\n");
    }

    @Test
    void repliesThatOutgrowTheirReservationsStayWithinThePool() {
        Client client = connect().send("SET a 1\n" + "GET k\n".repeat(50) + "GETDEL k\n");
        runConnections();
        apply(new KvCommand(Op.SET, Bytes.ofUtf8("k"), Bytes.ofUtf8(LONG)).encode());
        drain(replica);
        assertThat(lentBytesMax).isLessThanOrEqualTo(POOL_BYTES);
        settle();
        assertThat(client.received.toString())
                .startsWith("+OK\r\n" + bulk(LONG))
                .endsWith(
                        "-TRYAGAIN the node has no memory for the reply\r\n-UNKNOWN the node has no memory for the reply\r\n");
    }

    @Test
    void requestsThatDoNotFitTogetherRunInTurn() {
        String half = "v".repeat(POOL_BYTES / 8);
        Stream.generate(this::connect).limit(12).forEach(client -> client.send(request("MSET", "a", half, "b", half)));
        connect().send(request("SET", "c", "v".repeat(POOL_BYTES)));
        settle();
        assertThat(clients).allMatch(client -> client.received.toString().equals("+OK\r\n"));
        assertThat(lentBytesMax).isLessThanOrEqualTo(3L * POOL_BYTES);
    }

    @Test
    void clientsThatNeverReadAreClosedWhenOthersNeedTheMemory() {
        call(request("SET", "k", LONG));
        List<Client> deaf = Stream.generate(this::connect).limit(20).toList();
        deaf.forEach(client -> client.send("GET k\n".repeat(20)).reads = false);
        settle();
        assertThat(call("SET a 1\nGET a\nINCR a\n".repeat(20)))
                .isEqualTo(("+OK\r\n" + bulk("1") + ":2\r\n").repeat(20));
        Client patient = connect().send("GET k\n");
        check(RespConnection.QUEUED_CHECKS_MAX - 1);
        assertThat(patient.received).hasToString(bulk(LONG));
        assertThat(deaf).anyMatch(client -> !client.channel.isOpen());
        assertThat(lentBytesMax).isLessThanOrEqualTo(POOL_BYTES + POOL_BYTES / 2);
    }

    @Test
    void aSlowClientStaysWhileMemoryIsFree() {
        call(request("SET", "k", LONG));
        Client slow = connect().send("GET k\n");
        slow.reads = false;
        check(RespConnection.QUEUED_CHECKS_MAX);
        assertThat(slow.channel.isOpen()).isTrue();
    }

    @Test
    void announcedLengthsBlockNeitherSmallRequestsNorForever() {
        Stream.generate(this::connect).limit(100).forEach(client -> client.send("*2\r\n$4\r\nECHO\r\n$400000\r\n"));
        assertThat(call("SET a 1\nGET a\n")).isEqualTo("+OK\r\n" + bulk("1"));
        Client last = connect().send(request("SET", "k", LONG));
        settle();
        check(RespConnection.QUEUED_CHECKS_MAX);
        assertThat(last.received).hasToString("-TRYAGAIN other clients use the memory of the node\r\n");
        assertThat(lentBytesMax).isLessThanOrEqualTo(2L * POOL_BYTES);
        check(RespConnection.STALLED_CHECKS_MAX + 1);
        assertThat(call(request("SET", "k", LONG))).isEqualTo("+OK\r\n");
    }

    @Test
    void aClosedConnectionKeepsItsMemoryUntilTheReplicaHasAnswered() {
        Client client = connect().send(request("SET", "k", LONG));
        runConnections();
        client.channel.close().syncUninterruptibly();
        runConnections();
        assertThat(memory.lentBytes()).isGreaterThan(LONG.length());
    }

    @Test
    void everyClientThatReadsGetsAllItsAnswersInOrder() {
        Random random = new Random(1);
        List<String> expected = new ArrayList<>();
        for (int id = 0; id < 30; id++) {
            Client client = connect();
            StringBuilder answers = new StringBuilder();
            String stored = "$-1\r\n";
            for (int i = 0; i < 30; i++) {
                String value = "v".repeat(random.nextInt(1 << random.nextInt(18)));
                switch (random.nextInt(4)) {
                    case 0 -> {
                        client.send(request("GETSET", "k" + id, value));
                        answers.append(stored);
                        stored = bulk(value);
                    }
                    case 1 -> {
                        client.send(request("ECHO", value));
                        answers.append(bulk(value));
                    }
                    default -> {
                        client.send(request("MGET", "k" + id, "k" + id));
                        answers.append("*2\r\n").append(stored).append(stored);
                    }
                }
            }
            expected.add(answers.toString());
        }
        settle();
        assertThat(clients.stream()
                        .map(client -> client.received.toString())
                        .toList()
                        .equals(expected))
                .isTrue();
        assertThat(lentBytesMax).isBetween(POOL_BYTES / 2L, 2L * POOL_BYTES);
    }

    @Test
    void connectionsPastTheLimitAreRefusedAsInRedis() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RespServer server = RespServer.bind(
                        address, backend, ReadMode.LOCAL, new ClientMemory(POOL_BYTES, 1), Passwords.NONE);
                RespClient first = new RespClient(server.port())) {
            assertThat(first.call("PING")).isEqualTo("+PONG\r\n");
            for (int i = 0; i < 2 * RespServer.REFUSED_MAX; i++) {
                assertThat(RespClient.exchange(server.port(), "")).isEqualTo("-ERR max number of clients reached\r\n");
            }
            assertThat(first.call("PING")).isEqualTo("+PONG\r\n");
        }
    }
}
