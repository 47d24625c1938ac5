// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static io.consenso.tests.processes.cluster.ProcessCluster.FOUNDERS;

import io.consenso.PeerId;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A member of the job queue. It keeps its {@link Progress} in {@code DIRECTORY.progress}. For each byte of its input, it
 * writes its tables to {@code DIRECTORY.rows}. It ends if its replica halts.
 */
public final class JobNode {
    static final String GROUP = "jobs";

    private JobNode() {}

    /** The arguments are the id, the engine, the directory, the version, the entries per snapshot, and all ports. */
    public static void main(String[] args) throws Exception {
        LocalProcess.exitWithParent();
        Map<PeerId, InetSocketAddress> peers = new HashMap<>();
        for (int i = 0; i < FOUNDERS.size(); i++) {
            peers.put(
                    PeerId.of(FOUNDERS.get(i)),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[5 + i])));
        }
        int version = Integer.parseInt(args[3]);
        try (Node node =
                Node.start(NettyTransport.bind(PeerId.of(args[0]), peers), RocksStorage.at(Path.of(args[2])))) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(node)));
            Replica replica = node.replica(GROUP)
                    .engine(Protocol.named(args[1]).engine(Protocol.ELECTION_TIMEOUT))
                    .options(ReplicaOptions.builder()
                            .version(version)
                            .servesClients(true)
                            .requestTimeout(Duration.ofMinutes(5)) // for the scan of all rows
                            .snapshotEvery(Long.parseLong(args[4]), 128 << 20, Duration.ofHours(1))
                            .build())
                    .stateMachine(version == 1 ? new ReleasedJobQueue() : new JobQueue())
                    .start();
            report(replica, args[2]);
        }
    }

    private static void close(Node node) {
        try {
            node.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void report(Replica replica, String directory) throws Exception {
        Progress written = Progress.NONE;
        while (replica.status().fault().isEmpty()) {
            Progress progress = Progress.of(replica);
            if (!progress.equals(written)) {
                progress.write(Path.of(directory + ".progress"));
                written = progress;
            }
            if (System.in.available() > 0 && System.in.read() >= 0) {
                Path rows = replica.read(
                                TableView.class, view -> writeRows(view.streaming(), Path.of(directory + ".rows.new")))
                        .get();
                Files.move(rows, Path.of(directory + ".rows"), StandardCopyOption.ATOMIC_MOVE);
            }
            Thread.sleep(10);
        }
    }

    private static Path writeRows(TableView view, Path file) {
        try (var out = new PrintWriter(file.toFile(), StandardCharsets.UTF_8)) {
            view.scan(JobQueue.JOBS.all())
                    .forEach(row -> out.println(ExpectedTables.jobLine(row.getKey(), row.getValue())));
            view.scan(JobQueue.BY_QUEUE.all())
                    .forEach(row -> out.println(ExpectedTables.indexLine(row.getValue(), row.getKey())));
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
