// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.prefetch;

import static io.consenso.tests.fixtures.RealGroup.await;
import static io.consenso.tests.runtime.prefetch.Catalog.ARTICLES;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Closes, restores, migrates and erases replicas with real threads, while their prefetch lanes read without a pause. A read of
 * a closed database or table would crash the JVM.
 */
@Tag("process")
class PrefetchStressTest {
    private static final int ARTICLE_COUNT = 300;
    private static final List<String> VERBS = List.of("add", "follow", "code", "shelf", "range");

    @TempDir
    Path directory;

    private final List<Node> nodes = new ArrayList<>();
    private final Map<Node, Replica> replicas = new ConcurrentHashMap<>();
    private final AtomicInteger openLanes = new AtomicInteger();
    private final AtomicLong reads = new AtomicLong();
    private final Queue<String> overlaps = new ConcurrentLinkedQueue<>();
    private final Thread load = new Thread(this::proposeUntilStopped);
    private volatile boolean isStopped;

    @AfterEach
    void stop() throws Exception {
        isStopped = true;
        load.join();
        for (Node node : nodes) {
            node.close();
        }
    }

    private void start(Node node, int version) throws IOException {
        var catalog = new Catalog();
        catalog.hint = (command, rows) -> {
            Catalog.nameRows(command, rows);
            readOn(rows);
        };
        // A program of release 0.7 may rely on these two methods being called one at a time.
        var isInCall = new AtomicBoolean();
        Consumer<String> exclusive = command -> {
            if (isInCall.getAndSet(true)) {
                overlaps.add(command);
            }
            LockSupport.parkNanos(1);
            isInCall.set(false);
        };
        catalog.onApply = exclusive;
        catalog.onKey = exclusive;
        ReplicaOptions options =
                ReplicaOptions.builder().version(version).trailingEntries(0).build();
        replicas.put(
                node,
                node.replica("catalog")
                        .engine(Raft.engine())
                        .options(options)
                        .stateMachine(catalog)
                        .start());
    }

    /** Reads until the command is applied. */
    private void readOn(TablePrefetcher rows) {
        reads.incrementAndGet();
        long id = ThreadLocalRandom.current().nextLong(ARTICLE_COUNT);
        rows.scan(ARTICLES.all().from(id), 8);
        rows.get(ARTICLES, id, _ -> readOn(rows));
    }

    private void proposeUntilStopped() {
        var random = ThreadLocalRandom.current();
        while (!isStopped) {
            Replica replica = replicas.get(nodes.get(random.nextInt(nodes.size())));
            CompletableFuture.allOf(IntStream.range(0, 16)
                            .mapToObj(
                                    _ -> VERBS.get(random.nextInt(VERBS.size())) + " " + random.nextInt(ARTICLE_COUNT))
                            .map(command -> replica.propose(Bytes.ofUtf8(command)))
                            .toArray(CompletableFuture[]::new))
                    .handle((_, _) -> true)
                    .join();
        }
    }

    private void awaitReads() throws InterruptedException {
        long before = reads.get();
        await(() -> reads.get() > before + 500);
    }

    private Replica leader() throws InterruptedException {
        List<Replica> found = new ArrayList<>();
        await(() -> found.addAll(replicas.values().stream()
                .filter(replica -> replica.status().role() == Role.LEADER)
                .toList()));
        return found.getFirst();
    }

    /** Closes a member, lets the others drop the log that it lacks, and waits until it has restored their snapshot. */
    private void restore(Node node, int version) throws Exception {
        awaitReads();
        replicas.get(node).close();
        awaitReads();
        long snapshotIndex = 0;
        for (Node other : nodes) {
            if (!other.equals(node)) {
                snapshotIndex = replicas.get(other)
                        .checkpoint()
                        .get(1, TimeUnit.MINUTES)
                        .index();
            }
        }
        start(node, version);
        long reached = snapshotIndex;
        await(() -> replicas.get(node).status().appliedIndex() > reached);
    }

    @Test
    void closesRestoresMigrationsAndErasuresAreSafeBesideReads() throws Exception {
        Map<PeerId, InetSocketAddress> peers = RealGroup.freeAddresses();
        for (PeerId peer : peers.keySet()) {
            Host host = new SlowHost(Host.system(), () -> true, openLanes);
            nodes.add(Node.start(
                    NettyTransport.bind(peer, peers), RocksStorage.at(directory.resolve(peer.toString())), host));
        }
        for (Node node : nodes) {
            start(node, 1);
        }
        load.start();

        for (int version = 2; version <= Catalog.LAST_VERSION; version++) {
            for (Node node : nodes) {
                restore(node, version);
            }
            int raised = version;
            await(() -> replicas.values().stream()
                    .allMatch(replica -> replica.status().version().application() == raised
                            && replica.migration().isEmpty()));
        }
        awaitReads();
        leader().admin().eraseDeleted().get(2, TimeUnit.MINUTES);
        isStopped = true;
        load.join();

        assertThat(overlaps).isEmpty();
        List<Bytes> states = new ArrayList<>();
        for (Replica replica : replicas.values()) {
            states.add(replica.read(TableView.class, Catalog::rowsOf).get(1, TimeUnit.MINUTES));
            assertThat(replica.status().fault()).isEmpty();
        }
        assertThat(states.stream().distinct()).hasSize(1);
        Replica.closeAll(replicas.values());
        await(() -> openLanes.get() == 0);
    }
}
