// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * A process with one replica of the {@link Accounts}, with default options, and its {@link RequestThreads}. It answers each
 * line of its input with one that begins with {@link #ANSWER}, and ends with the input. It uses only API that 0.6 has.
 */
public final class ServiceNode {
    static final String ANSWER = "answer ";
    private static final int ROWS_PER_COMMAND = 2_000;

    private final Accounts accounts = new Accounts();
    private final Replica replica;
    private final RequestThreads threads;
    private final int rows;

    private ServiceNode(String id, String peers, Path data, Protocol engine, int rows, int threadCount)
            throws Exception {
        this.rows = rows;
        replica = Node.start(NettyTransport.bind(PeerId.of(id), peers), RocksStorage.at(data))
                .replica("accounts")
                .engine(engine.engine(Protocol.ELECTION_TIMEOUT))
                .stateMachine(accounts)
                .start();
        replica.typed(Accounts.SCHEMA).consume("notices", event -> {});
        threads = new RequestThreads(replica.typed(Accounts.SCHEMA), threadCount, rows);
    }

    /** Takes the id, the peers, the data directory, the engine, and the numbers of rows and of threads. */
    public static void main(String[] args) {
        int status = 0;
        try (var in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            var node = new ServiceNode(
                    args[0],
                    args[1],
                    Path.of(args[2]),
                    Protocol.named(args[3]),
                    Integer.parseInt(args[4]),
                    Integer.parseInt(args[5]));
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
            default -> run(Mix.named(words[0]), Long.parseLong(words[1]));
        };
    }

    private String open(boolean isIndexed) throws Exception {
        for (int first = 0; first < rows; first += ROWS_PER_COMMAND) {
            replica.typed(Accounts.SCHEMA)
                    .propose(new Accounts.Open(first, Math.min(ROWS_PER_COMMAND, rows - first), isIndexed))
                    .get();
        }
        return "opened";
    }

    /** Returns the number of requests, their nanoseconds, the p99 in microseconds, and the longest pause in nanoseconds. */
    private String run(Mix mix, long nanos) throws Exception {
        CompletableFuture<?> snapshot = CompletableFuture.completedFuture(true);
        if (mix == Mix.SNAPSHOT_ZIPFIAN) {
            snapshot = snapshot.thenComposeAsync(
                    ready -> replica.checkpoint(), CompletableFuture.delayedExecutor(nanos / 2, TimeUnit.NANOSECONDS));
        }
        accounts.takeLongestPauseNanos();
        long began = System.nanoTime();
        Histogram latencies = threads.run(mix, nanos);
        String result = latencies.getTotalCount() + " " + (System.nanoTime() - began) + " "
                + latencies.getValueAtPercentile(99) + " " + accounts.takeLongestPauseNanos();
        snapshot.get();
        return result;
    }
}
