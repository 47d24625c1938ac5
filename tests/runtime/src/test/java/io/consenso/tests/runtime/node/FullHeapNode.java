// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A group of one replica that fills its heap, and prints the outcomes of its calls. See {@link FullHeapTest}. */
final class FullHeapNode extends RocksStateMachine<Long, String, Long, Bytes> {
    private static final int ROWS = 8_000;
    private static final int ROW_BYTES = 10_000;
    private static final int ROWS_PER_COMMAND = 100;
    private static final long LEAK = -1;
    private static final Table<Long, String> TEXTS = Table.of("texts", Long.class, Codec.UTF8);
    private static final Table<Long, Long> NUMBERS = Table.of("numbers", Long.class, Codec.LONG);
    private static final TableIndex<Integer, Long, String> BY_LENGTH =
            TEXTS.index("length", Integer.class, String::length);
    private static final Schema<Long, String, Long, Bytes> SCHEMA =
            Schema.of(Codec.LONG, Codec.LONG).withQueries(Codec.UTF8);

    private static final CompletableFuture<Boolean> MAY_LEAK = new CompletableFuture<>();

    /** What the application keeps in the heap, as a linked list. */
    private static volatile Object @Nullable [] kept;

    private FullHeapNode() {
        super(SCHEMA, List.of(TEXTS, NUMBERS), List.of(BY_LENGTH));
    }

    @Override
    protected Long apply(Long first, Tables tables, CommandContext<Long, Bytes> context) {
        while (first == LEAK && MAY_LEAK.join()) {
            kept = new Object[] {kept, new byte[16]};
        }
        for (long key = first; key < first + ROWS_PER_COMMAND; key++) {
            tables.put(TEXTS, key, "x".repeat(ROW_BYTES));
            LongStream.range(10 * key, 10 * key + 10).forEach(number -> tables.put(NUMBERS, number, number));
        }
        return first;
    }

    @Override
    protected Long answer(String query, TableView view) {
        return switch (query) {
            case "table" -> sizeOf(view.scan(TEXTS.all()).toList());
            case "index" -> sizeOf(view.scan(BY_LENGTH.all()).toList());
            case "rows" ->
                sizeOf(LongStream.range(0, ROWS)
                        .mapToObj(key -> view.get(TEXTS, key))
                        .toList());
            case "numbers" -> sizeOf(view.scan(NUMBERS.all()).toList());
            case "some" -> sizeOf(view.scan(TEXTS.all()).limit(400).toList());
            default -> view.streaming().scan(TEXTS.all()).count();
        };
    }

    private static long sizeOf(List<?> rows) {
        return rows.size();
    }

    /** Takes the scenario, the directory and the port. */
    public static void main(String[] args) throws Exception {
        Node node = Node.start(
                NettyTransport.bind(PeerId.of("a"), "a=127.0.0.1:" + args[2]), RocksStorage.at(Path.of(args[1])));
        Replica replica = node.replica("full")
                .engine(Raft.engine())
                .stateMachine(new FullHeapNode())
                .options(ReplicaOptions.builder()
                        .requestTimeout(Duration.ofMinutes(2))
                        .build())
                .start();
        if (args[0].equals("queries")) {
            runQueries(replica);
        } else {
            halt(replica);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void runQueries(Replica replica) throws Exception {
        var texts = replica.typed(SCHEMA);
        for (long first = 0; first < ROWS; first += ROWS_PER_COMMAND) {
            texts.propose(first).get();
        }
        print("keeps the table", texts.query("table"));
        print("keeps the index", texts.query("index"));
        print("keeps single rows", texts.query("rows"));
        print(
                "a function keeps the table",
                replica.read(
                        TableView.class, view -> sizeOf(view.scan(TEXTS.all()).toList())));
        print("keeps small rows", texts.query("numbers"));
        var many = Stream.generate(() -> texts.query("table")).limit(32).toList();
        print(
                "many keep the table",
                CompletableFuture.allOf(many.toArray(CompletableFuture<?>[]::new))
                        .handle((_, _) -> many.stream()
                                        .filter(CompletableFuture::isCompletedExceptionally)
                                        .count() + " fail"));
        print("keeps 4 MB", texts.query("some"));
        print("counts the table", texts.query("count"));
        print("a command", texts.propose(0L));
    }

    private static void halt(Replica replica) throws Exception {
        var texts = replica.typed(SCHEMA);
        texts.propose(0L).get();
        var waiting = texts.query("count", ReadMode.atLeast(1_000));
        var command = texts.propose(LEAK);
        var both = CompletableFuture.allOf(waiting, command);
        var _ = both.whenComplete((_, _) -> wakeMain());
        // Waiting on a monitor needs no heap.
        synchronized (FullHeapNode.class) {
            MAY_LEAK.complete(true);
            for (int seconds = 0; seconds < 60 && !both.isDone(); seconds++) {
                FullHeapNode.class.wait(1_000);
            }
        }
        boolean haveEnded = both.isDone();
        kept = null;
        print(haveEnded ? "the waiting query" : "a call has not ended; the query", waiting);
        print("the command", command);
        print("a later command", texts.propose(0L));
    }

    private static synchronized void wakeMain() {
        FullHeapNode.class.notifyAll();
    }

    private static void print(String call, CompletableFuture<?> future) throws InterruptedException {
        try {
            System.out.println(call + ": " + future.get(30, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            System.out.println(call + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName());
        }
    }
}
