// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Lets virtual threads call a group in every way, and again and again takes all carriers away from them. The group must then
 * still serve a platform thread, which it cannot if one of them holds a lane or is the next owner of a lock.
 */
final class VirtualThreadLoad {
    static final int CARRIERS = 2;

    private static final int CALLERS = 16;
    private static final int UNANSWERED_MAX = 200;
    private static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int ROUNDS_MIN = 20;
    private static final long PATIENCE_SECONDS = 30;
    private static final Bytes ONE = Bytes.ofLong(1);
    private static final String OWN_FRAMES = "own frames";

    private final ExecutorService virtual;
    private final Group group;
    private final Client client;
    private final Semaphore room = new Semaphore(UNANSWERED_MAX);
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong framesReceived = new AtomicLong();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private volatile boolean isOver;

    private VirtualThreadLoad(ExecutorService virtual, Group group, Client client) {
        this.virtual = virtual;
        this.group = group;
        this.client = client;
    }

    /** Takes a directory. */
    public static void main(String[] args) {
        try {
            ExecutorService virtual = (ExecutorService)
                    Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
            for (EngineFactory<?> engine : List.of(Raft.engine(), Paxos.engine())) {
                Group group = await(virtual.submit(() -> new Group(engine, Path.of(args[0], engine.name()))));
                int rounds = new VirtualThreadLoad(virtual, group, await(virtual.submit(group::client))).run();
                System.out.println(engine.name() + " has served a platform thread " + rounds + " times");
            }
        } catch (Throwable t) {
            t.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        }
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private int run() throws Exception {
        group.replicas()
                .forEach(replica ->
                        replica.node().transport().subscribe(OWN_FRAMES, (_, _) -> framesReceived.incrementAndGet()));
        List<Future<?>> callers = IntStream.range(0, CALLERS)
                .<Future<?>>mapToObj(first -> virtual.submit(() -> callFrom(first)))
                .toList();
        int rounds = 0;
        for (long start = System.nanoTime(); rounds < ROUNDS_MIN || System.nanoTime() - start < LOAD_NANOS; rounds++) {
            Thread.sleep(rounds % 8);
            serveWithoutCarriers();
        }
        isOver = true;
        for (Future<?> caller : callers) {
            await(caller);
        }
        assertThat(room.tryAcquire(UNANSWERED_MAX, PATIENCE_SECONDS, TimeUnit.SECONDS))
                .isTrue();
        assertThat(failures).isEmpty();
        assertThat(await(client.query(Bytes.EMPTY)).toLong()).isEqualTo(acknowledged.get());
        assertThat(framesReceived).hasPositiveValue();
        await(virtual.submit(() -> {
            group.close();
            return true;
        }));
        return rounds;
    }

    private void serveWithoutCarriers() throws Exception {
        CountDownLatch taken = new CountDownLatch(CARRIERS);
        FutureTask<Boolean> served = new FutureTask<>(() -> {
            taken.await();
            for (Replica replica : group.replicas()) {
                await(count(replica.propose(ONE)));
                await(replica.query(Bytes.EMPTY));
            }
            await(count(client.propose(ONE)));
            return true;
        });
        for (int i = 0; i < CARRIERS; i++) {
            virtual.execute(() -> {
                taken.countDown();
                while (!served.isDone()) {
                    Thread.onSpinWait();
                }
            });
        }
        new Thread(served).start();
        await(served);
    }

    @SuppressWarnings("ThreadPriorityCheck") // lets the other virtual threads run
    private void callFrom(int first) {
        for (int i = first; !isOver; i++) {
            room.acquireUninterruptibly();
            var _ = call(i, group.replicas().get(i % 3)).whenComplete((_, failure) -> {
                if (failure != null) {
                    failures.add(failure);
                }
                room.release();
            });
            if (i % 16 == 0) {
                Thread.yield();
            }
        }
    }

    private CompletableFuture<?> call(int number, Replica replica) {
        return switch (number % 11) {
            case 0, 1 -> count(replica.propose(ONE));
            case 2 -> replica.query(Bytes.EMPTY);
            case 3 -> replica.query(Bytes.EMPTY, ReadMode.LOCAL);
            case 4 -> count(client.propose(ONE));
            case 5 -> client.query(Bytes.EMPTY);
            case 6 ->
                CompletableFuture.completedFuture(client.query(Bytes.EMPTY).cancel(false));
            case 7 ->
                CompletableFuture.completedFuture(List.of(
                        replica.status(), replica.health(), replica.node().groups()));
            case 8 -> inBatch(replica);
            case 9 ->
                sendOwnFrame(
                        replica.node().transport(),
                        group.replicas().get((number + 1) % 3).node().self());
            default -> number % 16 == 0 ? askLeader(replica) : replica.query(Bytes.EMPTY);
        };
    }

    /** The call must end. It may fail, because a busy machine can cause an election. */
    private static CompletableFuture<?> askLeader(Replica replica) {
        return replica.admin().members().handle((_, _) -> true);
    }

    private CompletableFuture<?> inBatch(Replica replica) {
        List<CompletableFuture<?>> both = new ArrayList<>();
        replica.batch(() -> both.addAll(List.of(count(replica.propose(ONE)), replica.query(Bytes.EMPTY))));
        return CompletableFuture.allOf(both.get(0), both.get(1));
    }

    private static CompletableFuture<?> sendOwnFrame(Transport transport, PeerId to) {
        transport.send(OWN_FRAMES, to, Frame.of(ONE));
        return CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<?> count(CompletableFuture<Bytes> command) {
        return command.thenRun(acknowledged::incrementAndGet);
    }

    private static final class Group extends RealGroup<Counter> {
        Group(EngineFactory<?> engine, Path directory) throws IOException, InterruptedException {
            super(
                    "counter",
                    engine,
                    Counter::new,
                    NettyTransport::bind,
                    id -> RocksStorage.at(directory.resolve(id.value())));
        }

        @Override
        protected Transport connect(String address) throws IOException {
            return NettyTransport.client(address);
        }
    }

    /** Counts the commands that are not empty. */
    private static final class Counter implements StateMachine {
        private long value;

        @Override
        public Bytes apply(Command command) {
            value += Math.min(1, command.payload().length());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(value);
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
