// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.GroupCalls;
import io.consenso.Schema;
import io.consenso.client.Client;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Measures how fast a subscriber that returns late reads the feed, and how much that slows down the writes. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "feed",
        description = "Measures a subscriber that returns after many events, and the writes meanwhile.",
        mixinStandardHelpOptions = true)
final class FeedCase implements Callable<Integer> {
    private static final int EVENT_BYTES = 1024;
    private static final int PER_MIB = (1 << 20) / EVENT_BYTES;
    private static final int IN_FLIGHT = 256;

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--mib", description = "The size of the events that it has missed; 5120 MiB by default.")
    private int mebibytes = 5120;

    @Option(names = "--remote", description = "Subscribes through a remote client.")
    private boolean isRemote;

    @Override
    public Integer call() throws Exception {
        long neededMebibytes = 2L * mebibytes + 1024;
        if (Files.getFileStore(benchmark.parent()).getUsableSpace() >> 20 < neededMebibytes) {
            System.err.println("disk-state: needs " + neededMebibytes + " MiB free in " + benchmark.parent());
            return CommandLine.ExitCode.USAGE;
        }
        Path directory = Files.createTempDirectory(benchmark.parent(), "consenso-disk-state");
        int port = LocalCluster.freePorts(1).get(0);
        ReplicaOptions options = ReplicaOptions.builder()
                .feedRetention(Duration.ofDays(1))
                .servesClients(true)
                .build();
        List<String> addresses = List.of("127.0.0.1:" + port);
        try (SoleMember member = SoleMember.start(directory.resolve("a"), port, new Numbering(), options);
                Client client = Client.open(
                        NettyTransport.bind(NettyOptions.client(addresses).build()), SoleMember.GROUP)) {
            measure(member.replica(), isRemote ? client : member.replica());
        } finally {
            DirectoryTree.delete(directory);
        }
        return 0;
    }

    private void measure(Replica replica, GroupCalls source) throws Exception {
        long missed = (long) mebibytes * PER_MIB;
        replica.propose(command()).get();
        RealLoad load = RealLoad.counted(IN_FLIGHT, writer -> replica.propose(command()));
        try (load) {
            // The first half also warms up.
            await(load, missed / 2);
            long before = load.completed();
            long began = System.nanoTime();
            await(load, missed);
            double alone = mebibytesPerSecond(load.completed() - before, began);

            before = load.completed();
            began = System.nanoTime();
            var reader = new Counting(missed);
            source.events(EventPosition.FIRST).subscribe(reader);
            reader.done.get();
            double read = mebibytesPerSecond(missed, began);
            double beside = mebibytesPerSecond(load.completed() - before, began);
            print(
                    "all %,d MiB are read at %.0f MiB/s, and were written at %.0f: %.2f times as fast",
                    mebibytes, read, alone, read / alone);
            print("writes meanwhile: %.0f MiB/s, %.0f %% of their speed", beside, 100 * beside / alone);
        }
        load.requireSuccess();
    }

    private static void await(RealLoad load, long count) throws InterruptedException {
        while (load.completed() < count) {
            if (load.failed() > 0) {
                load.requireSuccess();
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    private static double mebibytesPerSecond(long events, long sinceNanos) {
        return events * 1e9 / PER_MIB / (System.nanoTime() - sinceNanos);
    }

    /** Returns bytes that do not compress. */
    private static Bytes command() {
        byte[] bytes = new byte[EVENT_BYTES - Long.BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Emits each command behind its number. */
    private static final class Numbering extends RocksStateMachine<Bytes, Bytes, Long, Bytes> {
        private static final Table<String, Long> COUNTERS = Table.of("counters", Codec.UTF8, Codec.LONG);

        Numbering() {
            super(Schema.of(Codec.BYTES, Codec.LONG).withEvents(Codec.BYTES), COUNTERS);
        }

        @Override
        protected Long apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            long number = tables.get(COUNTERS, "events").orElse(0L);
            tables.put(COUNTERS, "events", number + 1);
            context.emit(Bytes.concat(List.of(Bytes.ofLong(number), command)));
            return number;
        }
    }

    /** Requires the first events, without a gap. */
    private static final class Counting implements Flow.Subscriber<FeedEvent<Bytes>> {
        private final CompletableFuture<Long> done = new CompletableFuture<>();
        private final long wanted;
        private long next;

        Counting(long wanted) {
            this.wanted = wanted;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(wanted);
        }

        @Override
        public void onNext(FeedEvent<Bytes> event) {
            long number = event.value().slice(0, Long.BYTES).toLong();
            if (number != next) {
                onError(new IllegalStateException("event " + number + " has come in place of " + next));
            } else if (++next == wanted) {
                done.complete(next);
            }
        }

        @Override
        public void onError(Throwable failure) {
            done.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {}
    }
}
