// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static io.consenso.lab.Printout.print;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.examples.Protocol;
import io.consenso.lab.measure.LocalNodes;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Measures the latency of writes while a new member fetches a large state. All nodes run in this process. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "large-state",
        description = "Measures writes while a new member fetches a large state.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class LargeState implements Callable<Integer> {
    private static final Bytes COMMAND = Bytes.of(new byte[128]);

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
    private Protocol engine;

    @Option(names = "--mib", defaultValue = "4096", description = "The size of the state; 4096 MiB by default.")
    private int mebibytes;

    @Option(names = "--mib-per-second", description = "The limit of the transfer; that of the library by default.")
    private long mebibytesPerSecond = ReplicaOptions.defaults().snapshotBytesPerSecond() >> 20;

    @Option(names = "--in-flight", defaultValue = "64", description = "Writes in flight; 64 by default.")
    private int inFlight;

    @Option(names = "--seconds", defaultValue = "20", description = "The time to warm up; 20 by default.")
    private int seconds;

    private long failedBefore;

    public static void main(String[] args) {
        System.exit(new CommandLine(new LargeState())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try (LocalNodes local = new LocalNodes(4)) {
            List<Node> founders = local.all().subList(0, 3);
            List<Replica> replicas = new ArrayList<>();
            for (Node node : founders) {
                replicas.add(replica(node)
                        .voters(founders.stream().map(Node::self).toList())
                        .start());
            }
            for (Replica replica : replicas) {
                replica.propose(COMMAND).get();
                replica.checkpoint().get();
            }
            Replica leader = LocalNodes.awaitLeaders(replicas, 1).getFirst();
            try (RealLoad load = RealLoad.timed(inFlight, _ -> leader.propose(COMMAND))) {
                measure(load, leader, local.all().get(3));
            }
        }
        return 0;
    }

    private Replica.Builder replica(Node node) {
        return node.replica("large")
                .engine(engine.engine(Protocol.ELECTION_TIMEOUT))
                .stateMachine(new Generated(mebibytes))
                .options(ReplicaOptions.builder()
                        .trailingEntries(0)
                        .snapshotBytesPerSecond(mebibytesPerSecond << 20)
                        .build());
    }

    private void measure(RealLoad load, Replica leader, Node added) throws Exception {
        Thread.sleep(seconds * 1000L);
        load.takeMicros();
        Thread.sleep(seconds * 500L);
        printPhase(load, "before");
        Replica learner = replica(added).join().start();
        leader.admin()
                .changeMembership(leader.status().membership().withLearner(added.self(), ""))
                .get();
        await(learner, () -> learner.status().snapshotIndex() > 0);
        printPhase(load, "transfer");
        await(learner, () -> learner.status().appliedIndex() > 0);
        printPhase(load, "restore");
        await(
                learner,
                () -> learner.status().appliedIndex() + 100 > leader.status().commitIndex());
        printPhase(load, "log");
        Thread.sleep(seconds * 500L);
        printPhase(load, "after");
    }

    private static void await(Replica learner, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            learner.status().fault().ifPresent(fault -> {
                throw new IllegalStateException("the new member has halted", fault);
            });
            Thread.sleep(100);
        }
    }

    private void printPhase(RealLoad load, String phase) {
        Histogram taken = load.takeMicros();
        long failed = load.failed();
        double time = (taken.getEndTimeStamp() - taken.getStartTimeStamp()) / 1e3;
        print(
                "%-13s %5.0f s, %,8.0f writes/s, p99 %5.1f ms, longest %4.0f ms, %d failed",
                phase,
                time,
                taken.getTotalCount() / time,
                taken.getValueAtPercentile(99) / 1e3,
                taken.getMaxValue() / 1e3,
                failed - failedBefore);
        failedBefore = failed;
    }

    /** A state outside the heap. Each mebibyte of its snapshot begins with its number. */
    private record Generated(int mebibytes) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                byte[] block = new byte[1 << 20];
                new SplittableRandom(1).nextBytes(block);
                for (int i = 0; i < mebibytes; i++) {
                    ByteBuffer.wrap(block).putInt(i);
                    out.write(block);
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            byte[] block = new byte[1 << 20];
            for (int i = 0; i < mebibytes; i++) {
                if (in.readNBytes(block, 0, block.length) < block.length
                        || ByteBuffer.wrap(block).getInt() != i) {
                    throw new IOException("mebibyte " + i + " of the state is wrong");
                }
            }
        }
    }
}
