// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.engine.EngineFactory;
import io.consenso.examples.Protocol;
import io.consenso.lab.overload.OpenLoad.Call;
import io.consenso.lab.overload.Testbed.Speeds;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The measurements of {@code lab/bench overload} and {@code distance}. docs/reference/performance.md has the method. */
@CommandLine.Command(
        name = "overload|distance",
        description = "Measures three members under open-loop load, by default in virtual time.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class OverloadBenchmark implements Callable<Integer> {
    private static final int CAPACITY = 100;
    private static final int COMMAND_BYTES = 10_000;
    private static final int GROUPS = 64;

    private enum Case {
        APPLY,
        LINK,
        DISK,
        LARGE,
        GROUPS,
        LASTING,
        BANDWIDTH,
        LATENCY
    }

    @CommandLine.Parameters(hidden = true)
    private String tool = "";

    @Option(names = "--engine", description = "raft, paxos or both (default).")
    private String engines = Protocol.BOTH;

    @Option(
            names = "--cases",
            split = ",",
            description = "Of overload: apply, link, disk, large, groups, lasting. Of distance: bandwidth, latency.")
    private List<Case> cases = List.of();

    @Option(names = "--sockets", description = "Uses real time, disks and sockets, behind a throttling proxy.")
    private boolean sockets;

    @Option(names = "--round-trip", description = "The round trip of distance in ms; 80 by default.")
    private int roundTripMillis = 80;

    @Option(names = "--mbit", description = "The bandwidth of distance in Mbit/s; 1000 by default.")
    private int megabits = 1_000;

    public static void main(String[] args) {
        System.exit(new CommandLine(new OverloadBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        List<Case> all = tool.equals("distance")
                ? List.of(Case.BANDWIDTH, Case.LATENCY)
                : List.of(Case.APPLY, Case.LINK, Case.DISK, Case.LARGE, Case.GROUPS, Case.LASTING);
        for (Case each : cases.isEmpty() ? all : cases) {
            for (Protocol protocol : Protocol.allNamed(engines)) {
                switch (each) {
                    case APPLY -> peaks(protocol, Bottleneck.APPLY);
                    case LINK -> peaks(protocol, Bottleneck.LINK);
                    case DISK -> peaks(protocol, Bottleneck.DISK);
                    case LARGE -> measure(protocol, 1, Speeds.ofLink(30, 100), bed -> burst(bed, 1, 10, 4_000_000));
                    case GROUPS ->
                        measure(protocol, GROUPS, Speeds.ofLink(30, 100), bed -> burst(bed, GROUPS, 1, 1_000_000));
                    case LASTING -> lasting(protocol);
                    case BANDWIDTH -> measure(protocol, 1, Speeds.ofLink(roundTripMillis, megabits), this::bandwidth);
                    case LATENCY -> measure(protocol, 1, Speeds.ofLink(roundTripMillis, megabits), this::latency);
                }
            }
        }
        return 0;
    }

    private void measure(Protocol protocol, int groups, Speeds speeds, Function<Testbed, String> result)
            throws Exception {
        EngineFactory<?> engine = protocol.engine(Protocol.ELECTION_TIMEOUT);
        try (Testbed bed = sockets
                ? new SocketTestbed(engine, groups, speeds)
                : new SimulatedTestbed(1, engine, 3, groups, speeds)) {
            System.out.printf("%-5s  %s%n", protocol.word(), result.apply(bed));
        }
    }

    private void lasting(Protocol protocol) {
        if (sockets) {
            System.err.printf(
                    "%-5s  the case lasting is skipped, because it runs only in virtual time%n", protocol.word());
            return;
        }
        for (LastingOverload load : LastingOverload.values()) {
            System.out.printf("%-5s  %s%n", protocol.word(), load.measure(protocol.engine(Protocol.ELECTION_TIMEOUT)));
        }
    }

    private void peaks(Protocol protocol, Bottleneck limit) throws Exception {
        for (int factor : sockets ? List.of(2) : List.of(2, 10)) {
            measure(protocol, 1, limit.speeds(2, CAPACITY, COMMAND_BYTES), bed -> peak(bed, limit, factor));
        }
    }

    private String peak(Testbed bed, Bottleneck limit, int factor) {
        Duration peak = Duration.ofSeconds(sockets ? 40 : 60);
        int bytes = limit == Bottleneck.APPLY ? 128 : COMMAND_BYTES;
        // The queue first has to grow to the length of a timeout.
        double goodput = offer(bed, factor * CAPACITY, bytes, peak).goodput(peak.minusSeconds(20));
        long ended = bed.nowNanos();
        OpenLoad after = offer(bed, CAPACITY / 2.0, bytes, peak.dividedBy(2));
        after.drain();
        long failing = after.calls().stream()
                .filter(call -> !call.succeeded())
                .mapToLong(call -> call.beganNanos() - ended)
                .reduce(0, Math::max);
        return String.format(
                Locale.ROOT,
                "%d times the capacity of %s: goodput %.0f %%; new calls fail for %.1f of the next %d s",
                factor,
                limit,
                100 * goodput / CAPACITY,
                failing / 1e9,
                peak.toSeconds() / 2);
    }

    private static String burst(Testbed bed, int groups, int each, int bytes) {
        long[] epochs = IntStream.range(0, groups).mapToLong(bed::epoch).toArray();
        long before = bed.bytesSent();
        OpenLoad load = new OpenLoad(bed, new Random(1), bed::propose);
        IntStream.range(0, groups * each).forEach(i -> load.submit(i % groups, bytes, 0));
        load.drain();
        bed.run(Duration.ofSeconds(3));
        return String.format(
                Locale.ROOT,
                "%d commands of %d MB: %d succeed; %.2f times the minimum is sent; elections in %d of %d groups",
                groups * each,
                bytes / 1_000_000,
                load.calls().stream().filter(Call::succeeded).count(),
                (bed.bytesSent() - before) / (2.0 * groups * each * bytes),
                IntStream.range(0, groups)
                        .filter(i -> bed.epoch(i) != epochs[i])
                        .count(),
                groups);
    }

    private String bandwidth(Testbed bed) {
        double capacity = megabits * 125_000.0 / COMMAND_BYTES;
        Duration half = Duration.ofSeconds(sockets ? 5 : 2);
        double goodput =
                offer(bed, capacity, COMMAND_BYTES, half.multipliedBy(2)).goodput(half);
        return String.format(Locale.ROOT, "goodput is %.0f %% of %d Mbit/s", 100 * goodput / capacity, megabits);
    }

    private String latency(Testbed bed) {
        offer(bed, 1_000, 128, Duration.ofSeconds(5));
        OpenLoad load = offer(bed, 1_000, 128, Duration.ofSeconds(5));
        load.drain();
        var nanos = load.calls().stream()
                .filter(Call::succeeded)
                .mapToLong(call -> call.endedNanos() - call.beganNanos())
                .summaryStatistics();
        return String.format(
                Locale.ROOT,
                "a write on a busy leader takes %.2f round trips; %d fail",
                nanos.getAverage() / 1e6 / roundTripMillis,
                load.calls().size() - nanos.getCount());
    }

    private static OpenLoad offer(Testbed bed, double perSecond, int bytes, Duration time) {
        OpenLoad load = new OpenLoad(bed, new Random(1), bed::propose);
        long began = bed.nowNanos();
        load.offer(perSecond, time, () -> load.submit(0, bytes, 0));
        bed.run(time.minusNanos(bed.nowNanos() - began));
        return load;
    }
}
