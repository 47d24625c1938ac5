// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.HdrHistogram.Histogram;

/**
 * A process with one replica of the {@link Accounts}, and its {@link RequestThreads}. It answers each
 * line of its input with one that begins with {@link #ANSWER}, and ends with the input. It uses only API of the last release.
 */
public final class ServiceNode {
    static final String ANSWER = "answer ";
    private static final int ROWS_PER_COMMAND = 2_000;

    private final long beganNanos = System.nanoTime();
    private final Accounts accounts = new Accounts();
    private final Replica replica;
    private final RequestThreads threads;
    private final int rows;

    /**
     * @param args the id, the peers, the data directory, the engine, the numbers of rows, threads and parallel queries,
     *     and the memory
     */
    private ServiceNode(String[] args) throws Exception {
        rows = Integer.parseInt(args[4]);
        RocksOptions storage =
                RocksOptions.builder().stateMemoryBytes(Long.parseLong(args[7])).build();
        replica = Node.start(
                        NettyTransport.bind(PeerId.of(args[0]), args[1]), RocksStorage.at(Path.of(args[2]), storage))
                .replica("accounts")
                .engine(Protocol.named(args[3]).engine(Protocol.ELECTION_TIMEOUT))
                .options(ReplicaOptions.builder()
                        .parallelQueriesMax(Integer.parseInt(args[6]))
                        .build())
                .stateMachine(accounts)
                .start();
        replica.typed(Accounts.SCHEMA).consume("notices", _ -> {});
        threads = new RequestThreads(replica.typed(Accounts.SCHEMA), Integer.parseInt(args[5]), rows);
    }

    public static void main(String[] args) {
        int status = 0;
        try (var in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            var node = new ServiceNode(args);
            for (String line; (line = in.readLine()) != null; ) {
                System.out.println(ANSWER + node.answer(line.split(" ", -1)));
            }
        } catch (Exception e) {
            System.getLogger(args[0]).log(System.Logger.Level.ERROR, "the node has failed", e);
            status = 1;
        }
        Runtime.getRuntime().halt(status);
    }

    private String answer(String[] words) throws Exception {
        return switch (words[0]) {
            case "leads" -> String.valueOf(replica.status().role() == Role.LEADER);
            case "open" -> open(Boolean.parseBoolean(words[1]));
            case "snapshot" -> String.valueOf(replica.checkpoint().get());
            case "transfers" ->
                String.valueOf(threads.run(Mix.TRANSFERS_UNIFORM, Long.MAX_VALUE / 2, Long.parseLong(words[1]))
                        .getTotalCount());
            case "applied" -> String.valueOf(replica.status().appliedIndex());
            case "await" -> await(Long.parseLong(words[1]));
            default -> run(Mix.named(words[0]), Long.parseLong(words[1]));
        };
    }

    /** Creates all accounts, and then reads them, because a write adds no row to the cache. */
    private String open(boolean isIndexed) throws Exception {
        proposeForAllRows((first, count) -> new Accounts.Open(first, count, isIndexed));
        proposeForAllRows((first, count) -> new Accounts.Read(first, count, isIndexed));
        return "opened";
    }

    private void proposeForAllRows(BiFunction<Integer, Integer, Accounts.Change> command) throws Exception {
        for (int first = 0; first < rows; first += ROWS_PER_COMMAND) {
            replica.typed(Accounts.SCHEMA)
                    .propose(command.apply(first, Math.min(ROWS_PER_COMMAND, rows - first)))
                    .get();
        }
    }

    /** Waits until this entry is applied. Returns the number of commands and the nanoseconds since the node began to start. */
    private String await(long index) throws InterruptedException {
        while (replica.status().appliedIndex() < index) {
            Thread.sleep(10);
        }
        return accounts.applied() + " " + (System.nanoTime() - beganNanos);
    }

    /** Returns the number of requests, their nanoseconds, the p99 in microseconds, and the longest pause in nanoseconds. */
    private String run(Mix mix, long nanos) throws Exception {
        CompletableFuture<?> snapshot = CompletableFuture.completedFuture(true);
        if (mix == Mix.SNAPSHOT_ZIPFIAN) {
            snapshot = snapshot.thenComposeAsync(
                    _ -> replica.checkpoint(), CompletableFuture.delayedExecutor(nanos / 2, TimeUnit.NANOSECONDS));
        }
        accounts.takeLongestPauseNanos();
        long began = System.nanoTime();
        Histogram latencies = threads.run(mix, nanos, Long.MAX_VALUE);
        String result = latencies.getTotalCount() + " " + (System.nanoTime() - began) + " "
                + latencies.getValueAtPercentile(99) + " " + accounts.takeLongestPauseNanos();
        snapshot.get();
        return result;
    }
}
