// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Gives both servers the same loads in turn, and prints the medians of the rounds. */
@Command(
        name = "speed",
        description = {
            "Compares puts, linearizable reads and the delay of watches with those of etcd.",
            "The requests go to all members in turn, and use 100,000 keys with values of 256 bytes. The CPU time is that of"
                    + " three members, and includes what they do in the background after the load."
        },
        mixinStandardHelpOptions = true)
final class Speed implements Callable<Integer> {
    private static final int IN_FLIGHT = 256;
    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 256;
    private static final Duration WARM_UP_STEP = Duration.ofSeconds(1);
    private static final Duration QUIET_MAX = Duration.ofSeconds(10);

    private enum Figure {
        PUTS("puts per second, 256 in flight"),
        PUT_CPU("CPU time of a put, us"),
        READS("reads per second, 256 in flight"),
        READ_CPU("CPU time of a read, us"),
        LONE_READ("a lone read, median, us"),
        LONE_READ_P99("a lone read, p99, us"),
        WATCH("from a put to its event, median, us"),
        WATCH_P99("from a put to its event, p99, us");

        private final String title;

        Figure(String title) {
            this.title = title;
        }
    }

    /** The figures of one server, with a value for each round. */
    private record Results(Side side, Map<Figure, List<Double>> values) {
        void add(Figure figure, double value) {
            values.computeIfAbsent(figure, first -> new ArrayList<>()).add(value);
        }

        List<Double> of(Figure figure) {
            return values.getOrDefault(figure, List.of());
        }
    }

    @Mixin
    private final Setup setup = new Setup();

    @Option(
            names = "--warm-up",
            description = "Seconds of all loads for each server before the rounds; 120 by default.")
    private Duration warmUp = Duration.ofMinutes(2);

    @Option(names = "--etcd-warm-up", description = "Other seconds for etcd, which compiles nothing.")
    private Optional<Duration> etcdWarmUp = Optional.empty();

    @Option(names = "--seconds", description = "How long each of the four loads runs in a round; 3 by default.")
    private Duration time = Duration.ofSeconds(3);

    @Option(names = "--rounds", description = "5 by default.")
    private int rounds = 5;

    @Option(names = "--without-etcd", description = "Measures only this server, for a profile.")
    private boolean isAlone;

    @Override
    public Integer call() throws Exception {
        if (rounds < 1 || time.toMillis() < 100) {
            throw new IllegalArgumentException("--rounds must be at least 1, and --seconds at least 100ms");
        }
        try (Side ours = setup.ours(Side.MEMBERS, "")) {
            if (isAlone) {
                measure(List.of(ours));
                return 0;
            }
            try (Side etcd = setup.etcd()) {
                int cores = Runtime.getRuntime().availableProcessors();
                Measurements.print("etcd %s, Java %s, %d cores", etcd.status().getVersion(), Runtime.version(), cores);
                List<Results> both = measure(List.of(ours, etcd));
                compare(both.get(0), both.get(1));
            }
        }
        return 0;
    }

    private List<Results> measure(List<Side> sides) throws Exception {
        List<Results> all = new ArrayList<>();
        for (Side side : sides) {
            warmUp(side, all.isEmpty() ? warmUp : etcdWarmUp.orElse(warmUp));
            all.add(new Results(side, new EnumMap<>(Figure.class)));
        }
        for (int round = 0; round < rounds; round++) {
            for (int turn = 0; turn < all.size(); turn++) {
                Results results = all.get((round + turn) % all.size());
                round(results);
                List<Long> values = results.values().values().stream()
                        .map(each -> Math.round(each.get(each.size() - 1)))
                        .toList();
                Measurements.print("round %d, %s: %s", round + 1, results.side().name, values);
            }
        }
        return all;
    }

    private static void warmUp(Side side, Duration time) throws Exception {
        LongPredicate warms = Load.during(time);
        Load.<PutResponse>run(
                IN_FLIGHT,
                number -> number < KEYS,
                (number, response) -> side.keys(number).put(put(key(number)), response));
        while (warms.test(0)) {
            watchDelays(side, WARM_UP_STEP);
            loneReads(side, WARM_UP_STEP);
            reads(side, WARM_UP_STEP);
            puts(side, WARM_UP_STEP.multipliedBy(2));
        }
        side.awaitQuiet(QUIET_MAX);
    }

    private void round(Results results) throws Exception {
        Side side = results.side();
        throughput(results, Figure.PUTS, Figure.PUT_CPU, () -> puts(side, time));
        throughput(results, Figure.READS, Figure.READ_CPU, () -> reads(side, time));
        delays(results, Figure.LONE_READ, Figure.LONE_READ_P99, loneReads(side, time));
        delays(results, Figure.WATCH, Figure.WATCH_P99, watchDelays(side, time));
        side.awaitQuiet(QUIET_MAX);
    }

    private static void throughput(Results results, Figure rate, Figure cpu, Callable<Long> load) throws Exception {
        long cpuBefore = results.side().cpuNanos();
        long start = System.nanoTime();
        long calls = load.call();
        results.add(rate, 1e9 * calls / (System.nanoTime() - start));
        results.side().awaitQuiet(QUIET_MAX);
        results.add(cpu, (results.side().cpuNanos() - cpuBefore) / 1e3 / calls);
    }

    private static void delays(Results results, Figure median, Figure p99, List<Double> nanos) {
        results.add(median, percentile(nanos, 50) / 1e3);
        results.add(p99, percentile(nanos, 99) / 1e3);
    }

    private static long puts(Side side, Duration time) throws Exception {
        return Load.<PutResponse>run(
                IN_FLIGHT,
                Load.during(time),
                (number, response) -> side.keys(number).put(put(anyKey()), response));
    }

    private static long reads(Side side, Duration time) throws Exception {
        return Load.<RangeResponse>run(
                IN_FLIGHT,
                Load.during(time),
                (number, response) -> side.keys(number).range(range(), response));
    }

    private static List<Double> loneReads(Side side, Duration time) throws Exception {
        List<Long> starts = new ArrayList<>();
        Load.<RangeResponse>run(1, Load.during(time), (number, response) -> {
            starts.add(System.nanoTime());
            side.keys(number).range(range(), response);
        });
        return IntStream.range(1, starts.size())
                .mapToObj(i -> (double) (starts.get(i) - starts.get(i - 1)))
                .toList();
    }

    /** Each member has a watcher of another key. The puts use all nine pairs of members in turn. */
    private static List<Double> watchDelays(Side side, Duration time) throws Exception {
        List<Watch> watches = new ArrayList<>();
        try {
            for (int i = 0; i < Side.MEMBERS; i++) {
                watches.add(new Watch(
                        side.channel(i), WatchCreateRequest.newBuilder().setKey(key(i))));
            }
            List<Double> delays = new ArrayList<>();
            for (LongPredicate continues = Load.during(time); continues.test(0); ) {
                int watcher = delays.size() / Side.MEMBERS % Side.MEMBERS;
                PutRequest put = put(key(watcher));
                long start = System.nanoTime();
                long revision =
                        side.blocking(delays.size()).put(put).getHeader().getRevision();
                Watch.Arrival event = watches.get(watcher).next();
                if (event.response().getEvents(0).getKv().getModRevision() != revision) {
                    throw new IllegalStateException(side.name + " sent another event: " + event);
                }
                delays.add((double) (event.nanos() - start));
            }
            return delays;
        } finally {
            watches.forEach(Watch::close);
        }
    }

    private static PutRequest put(ByteString key) {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    private static RangeRequest range() {
        return RangeRequest.newBuilder().setKey(anyKey()).build();
    }

    private static ByteString anyKey() {
        return key(ThreadLocalRandom.current().nextInt(KEYS));
    }

    private static ByteString key(long number) {
        return ByteString.copyFromUtf8("/speed/" + (KEYS + number));
    }

    /** Takes the mean of the two nearest values, so that an even number of rounds favours no side. */
    private static double percentile(List<Double> values, int percent) {
        List<Double> sorted = values.stream().sorted().toList();
        int hundredths = (values.size() - 1) * percent;
        return (sorted.get(hundredths / 100) + sorted.get((hundredths + 99) / 100)) / 2;
    }

    private static void compare(Results ours, Results etcd) {
        Measurements.print("%n%-38s %9s %9s %6s  %s", "", ours.side().name, etcd.side().name, "ratio", "in the rounds");
        for (Figure figure : Figure.values()) {
            List<Double> ratios = IntStream.range(0, ours.of(figure).size())
                    .mapToObj(round ->
                            ours.of(figure).get(round) / etcd.of(figure).get(round))
                    .toList();
            double own = percentile(ours.of(figure), 50);
            double other = percentile(etcd.of(figure), 50);
            Measurements.print(
                    "%-38s %,9.0f %,9.0f %6.2f  %.2f to %.2f",
                    figure.title, own, other, own / other, Collections.min(ratios), Collections.max(ratios));
        }
    }
}
