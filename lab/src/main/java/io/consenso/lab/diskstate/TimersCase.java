// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Compares commands and restarts of a replica with many waiting timers, and of one with a thousand. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "timers",
        description = "Compares commands and restarts with many waiting timers and with 1,000.",
        mixinStandardHelpOptions = true)
final class TimersCase implements Callable<Integer> {
    private static final int FEW = 1_000;
    private static final int IN_FLIGHT = 256;
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--timers", description = "How many timers wait; 10,000,000 by default.")
    private long timers = 10_000_000;

    @Option(names = "--seconds", description = "How long each load runs in a round; 3 by default.")
    private double seconds = 3;

    @Option(names = "--rounds", description = "The median of so many rounds counts; 5 by default.")
    private int rounds = 5;

    private final AtomicLong nextOrder = new AtomicLong();

    /** The data of a replica, and how many timers wait in it. */
    private record Group(Path data, int port, long timers) {
        SoleMember start() throws IOException {
            return SoleMember.start(data, port, new Deadlines(), ReplicaOptions.defaults());
        }
    }

    private interface Measurement {
        double of(int group) throws Exception;
    }

    /** Takes a directory and a port. Starts the replica and applies a command. */
    public static void main(String[] args) throws Exception {
        LocalProcess.exitWithParent();
        SoleMember member = new Group(Path.of(args[0]), Integer.parseInt(args[1]), 0).start();
        member.replica().propose(Deadlines.set(0, 1)).get();
        Restart.answered();
    }

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory(benchmark.parent(), "consenso-disk-state");
        List<Integer> ports = LocalCluster.freePorts(2);
        List<Group> groups = List.of(
                new Group(directory.resolve("few"), ports.get(0), FEW),
                new Group(directory.resolve("many"), ports.get(1), timers));
        try {
            try (SoleMember few = groups.get(0).start();
                    SoleMember many = groups.get(1).start()) {
                compareCommands(groups, List.of(few.replica(), many.replica()));
            }
            compare("a restart", "s", group -> restartSeconds(groups.get(group)));
        } finally {
            DirectoryTree.delete(directory);
        }
        return 0;
    }

    private void compareCommands(List<Group> groups, List<Replica> replicas) throws Exception {
        long began = System.nanoTime();
        for (int group = 0; group < groups.size(); group++) {
            for (long first = 0; first < groups.get(group).timers(); first += FEW) {
                replicas.get(group).propose(Deadlines.set(first, FEW)).get();
            }
        }
        print("set %,d timers in %.0f s", timers, (System.nanoTime() - began) / 1e9);
        for (int inFlight : List.of(1, IN_FLIGHT)) {
            compare(
                    "setting a new timer and cancelling a recent one, " + inFlight + " in flight,",
                    "us",
                    group -> micros(replicas.get(group), inFlight, () -> Deadlines.order(nextOrder.incrementAndGet())));
            compare(
                    "moving a random timer, " + inFlight + " in flight,",
                    "us",
                    group -> micros(replicas.get(group), inFlight, () -> Deadlines.set(any(groups.get(group)), 1)));
        }
        for (Replica replica : replicas) {
            replica.checkpoint().get();
        }
    }

    private static long any(Group group) {
        return ThreadLocalRandom.current().nextLong(group.timers());
    }

    /** Alternates between the groups, because the compiled code changes meanwhile. */
    private void compare(String what, String unit, Measurement measurement) throws Exception {
        double[][] values = new double[2][rounds];
        for (int round = 0; round < rounds; round++) {
            values[0][round] = measurement.of(0);
            values[1][round] = measurement.of(1);
        }
        Arrays.sort(values[0]);
        Arrays.sort(values[1]);
        double few = values[0][rounds / 2];
        double many = values[1][rounds / 2];
        print(
                "%s takes %.2f %s with %,d timers, and %.2f with 1,000: %.2f times as long",
                what, many, unit, timers, few, many / few);
    }

    private double micros(Replica replica, int inFlight, Supplier<Bytes> commands) throws Exception {
        long began = System.nanoTime();
        RealLoad load = RealLoad.counted(inFlight, writer -> replica.propose(commands.get()));
        try (load) {
            TimeUnit.MILLISECONDS.sleep((long) (seconds * 1_000));
        }
        load.requireSuccess();
        return (System.nanoTime() - began) / 1e3 / load.completed();
    }

    /** Returns the time from the start of a process until it has answered a command. */
    private static double restartSeconds(Group group) throws Exception {
        List<String> arguments = List.of(group.data().toString(), Integer.toString(group.port()));
        return Restart.seconds(TimersCase.class, arguments, group.data().resolveSibling("a.log"));
    }

    /** Sets timers that are due at random times of the next month, but not of the next day. */
    private static final class Deadlines extends RocksStateMachine<Bytes, Bytes, Bytes, Bytes> {
        private static final int OPEN_ORDERS = 500;

        Deadlines() {
            super(Schema.of(Codec.BYTES, Codec.BYTES));
        }

        /** Returns the command that sets or moves the timers with these numbers. */
        static Bytes set(long first, long count) {
            return Bytes.concat(List.of(Bytes.ofLong(first), Bytes.ofLong(count)));
        }

        /** Returns the command that sets the timer of an order, and cancels that of an earlier one. */
        static Bytes order(long number) {
            return Bytes.ofLong(number);
        }

        @Override
        protected Bytes apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            long first = command.slice(0, Long.BYTES).toLong();
            long tomorrow = context.timeMillis() + DAY_MILLIS;
            if (command.length() == Long.BYTES) {
                context.schedule("order/" + first, tomorrow, set(0, 0));
                context.cancel("order/" + (first - OPEN_ORDERS));
                return Bytes.EMPTY;
            }
            for (long i = 0; i < command.slice(Long.BYTES).toLong(); i++) {
                long due = tomorrow + context.random().nextLong(30 * DAY_MILLIS);
                context.schedule("account/" + (first + i), due, set(0, 0));
            }
            return Bytes.EMPTY;
        }
    }
}
