// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.MappedFuture;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.RequestFuture;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.Tally;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stack overflow or an interrupt of a calling thread affects only that thread. */
@Tag("process")
class FailingCallerTest extends EngineTest {
    private static final Bytes ONE = Bytes.ofLong(1);

    @Test
    void replicasAndClientsSurvive(@TempDir Path directory) throws Exception {
        try (RealGroup<HookedMachine> group =
                new RealGroup<>(
                        "journal",
                        engine(),
                        () -> new HookedMachine(new HookedMachine.Hooks()),
                        NettyTransport::bind,
                        id -> RocksStorage.at(directory.resolve(id.value()))) {
                    @Override
                    protected Transport connect(String address) throws IOException {
                        return NettyTransport.client(address);
                    }
                }) {
            Replica leader = group.replicas().get(group.leader());
            Replica follower = group.replicas().get((group.leader() + 1) % 3);
            assertSurvives(leader);
            assertSurvives(follower);
            assertSurvives(group.client());
            callAtEachDepth(follower.admin()::members);
            assertThat(group.replicas()).allMatch(replica -> replica.health().isLive());
            RealGroup.await(() -> leader.status().pending() + follower.status().pending() == 0);
        }
    }

    @Test
    void routersSurvive(@TempDir Path directory) throws Exception {
        var own = RealGroup.freeAddresses().entrySet().iterator().next();
        PeerId self = own.getKey();
        String address = "127.0.0.1:" + own.getValue().getPort();
        try (Node node = Node.start(
                        NettyTransport.bind(self, Map.of(self, own.getValue())), RocksStorage.at(directory));
                Partitions partitions = Partitions.builder("orders")
                        .partitions(1)
                        .copies(1)
                        .engine(engine())
                        .stateMachine(_ -> new Tally())
                        .options(ReplicaOptions.builder()
                                .servesClients(true)
                                .requestTimeout(Duration.ofMinutes(1))
                                .build())
                        .autopilot(AutopilotOptions.defaults().withInterval(Duration.ofMillis(50)))
                        .start(node, () -> Map.of(self, address));
                Transport transport = NettyTransport.client(address);
                PartitionClient client = PartitionClient.open(
                        transport, "orders", ClientOptions.defaults().withRequestTimeout(Duration.ofMinutes(1)))) {
            assertSurvives(partitions.partition(0));
            assertSurvives(client.partition(0));
            callAtEachDepth(client::placement);
        }
    }

    @Test
    void aCancellationReachesTheRequestOrChangesNothing() throws Exception {
        for (int round = 0; round < 3; round++) {
            CompletableFuture<Bytes> request = new RequestFuture<>();
            CompletableFuture<Long> typed = MappedFuture.of(request, Bytes::toLong);
            callAtEachDepth(() -> CompletableFuture.completedFuture(typed.cancel(false)));
            assertThat(request).isCancelled();
        }
    }

    private static void assertSurvives(GroupCalls calls) throws Exception {
        callAtEachDepth(() -> calls.propose(ONE));
        callAtEachDepth(() -> calls.query(Bytes.EMPTY, ReadMode.LINEARIZABLE));
        callAtEachDepth(() -> calls.query(Bytes.EMPTY, ReadMode.LOCAL));

        long before = calls.propose(ONE).get(60, SECONDS).toLong();
        FutureTask<Long> task = new FutureTask<>(() -> {
            for (int i = 1; i < 30; i++) {
                calls.propose(ONE).join();
            }
            return calls.propose(ONE).join().toLong();
        });
        Thread thread = start(task);
        for (long end = System.nanoTime() + SECONDS.toNanos(10); !task.isDone() && System.nanoTime() - end < 0; ) {
            thread.interrupt();
            LockSupport.parkNanos(50_000);
        }
        assertThat(task.get(60, SECONDS)).isEqualTo(before + 30);
    }

    /** Begins at the end of the stack, so that the first call that passes has the least room to load its classes. */
    private static void callAtEachDepth(Supplier<CompletableFuture<?>> call) throws Exception {
        FutureTask<Integer> task = new FutureTask<>(() -> descend(call));
        var _ = start(task);
        assertThat(task.get(120, SECONDS)).isPositive();
    }

    /** Returns the number of frames since the first call that has passed. From there on, only some frames call. */
    @SuppressWarnings("InfiniteRecursion") // until the stack overflows
    private static int descend(Supplier<CompletableFuture<?>> call) {
        int passed = 0;
        try {
            passed = descend(call);
            if (passed % 50 == 0) {
                call.get().join();
            }
            return passed + 1;
        } catch (StackOverflowError | InternalError _) {
            // The JDK wraps an overflow that strikes while it links a lambda.
            return passed;
        }
    }

    private static Thread start(Runnable task) {
        Thread thread = new Thread(null, task, "caller", 200 << 10);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
