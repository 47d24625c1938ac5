// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static io.consenso.lab.Printout.print;
import static io.consenso.lab.Printout.section;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.Protocol;
import io.consenso.lab.Table;
import io.consenso.lab.service.Contender.Turn;
import io.consenso.storage.rocksdb.RocksOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The measurements of {@code lab/bench service}. The comment of the package describes the method. */
@CommandLine.Command(
        name = "service",
        description = "Measures a service with typed commands and tables, beside PostgreSQL or other builds.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ServiceBenchmark implements Callable<Integer> {
    private static final long DEFAULT_BYTES = RocksOptions.defaults().stateMemoryBytes();

    @Option(
            names = "--systems",
            split = ",",
            description = "postgres, consenso-raft or consenso-paxos; consenso-raft@0.8 is a release, and"
                    + " consenso-raft-default has the default memory in place of 1 GiB."
                    + " The first is compared with the others. Default: ${DEFAULT-VALUE}.")
    private List<String> systems = List.of("consenso-raft", "consenso-raft-default", "postgres");

    @Option(
            names = "--large",
            description = "A state of eight times the cache: four million accounts, and 112 MiB for each system."
                    + " The default mixes are then the slow ones without the replay.")
    private boolean isLarge;

    @Option(
            names = "--mixes",
            split = ",",
            completionCandidates = MixWords.class,
            description = "Some of ${COMPLETION-CANDIDATES}. In the slow ones, each read that misses the cache takes"
                    + " 1 ms. Default: all others but the restart.")
    private List<String> mixWords = List.of();

    @Option(names = "--jars", split = ",", description = "NAME=PATH: the jar of the lab for consenso-raft@NAME.")
    private Map<String, String> jars = new HashMap<>();

    @Option(names = "--rows", description = "The number of accounts; a million by default.")
    private @Nullable Integer rows;

    @Option(names = "--threads", description = "The request threads; 64 by default.")
    private int threads = 64;

    @Option(names = "--parallel-queries", description = "The parallelQueriesMax of Consenso; 8 by default.")
    private int parallelQueries = 8;

    @Option(names = "--warm-up", description = "The most seconds of load before the first turn; 150 by default.")
    private int warmUpSeconds = 150;

    @Option(names = "--seconds", description = "The length of a turn; 4 by default.")
    private int seconds = 4;

    @Option(names = "--rounds", description = "How many turns each system has with each mix; 3 by default.")
    private int rounds = 3;

    /** The names of the mixes, for the help. */
    static final class MixWords implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(Mix.values()).map(Mix::word).iterator();
        }
    }

    private record Cell(String system, Mix mix) {}

    private final Map<Cell, List<Turn>> results = new LinkedHashMap<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new ServiceBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        int accounts = Objects.requireNonNullElse(rows, isLarge ? 4_000_000 : 1_000_000);
        if (accounts < 2 || parallelQueries < 1 || threads < 1 || seconds < 1 || rounds < 1) {
            throw new IllegalArgumentException("the numbers must be positive, and there must be two rows");
        }
        List<Mix> mixes = mixes();
        Path data = Files.createTempDirectory("consenso-service");
        // PostgreSQL may run as another user.
        boolean _ = data.toFile().setExecutable(true, false);
        SlowDisk disk = mixes.stream().anyMatch(Mix::isSlow) ? SlowDisk.build(data) : SlowDisk.NONE;
        Setup setup =
                new Setup(accounts, threads, warmUpSeconds, isLarge ? DEFAULT_BYTES : 1L << 30, parallelQueries, disk);
        Map<String, Contender> contenders = new LinkedHashMap<>();
        for (String system : systems) {
            contenders.put(system, create(system, setup, data.resolve(system)));
        }
        Runnable stop = () -> contenders.values().forEach(Contender::close);
        Runtime.getRuntime().addShutdownHook(new Thread(stop));
        try {
            for (Contender each : contenders.values()) {
                each.prepare(mixes.stream().filter(each::supports).toList());
                Setup.awaitQuietMachine();
            }
            takeTurns(contenders, mixes);
        } catch (Exception e) {
            throw new IllegalStateException("data and logs are in " + data, e);
        } finally {
            stop.run();
        }
        DirectoryTree.delete(data);
        report();
        return 0;
    }

    private List<Mix> mixes() {
        if (!mixWords.isEmpty()) {
            return mixWords.stream().map(Mix::named).toList();
        }
        return isLarge
                ? List.of(Mix.SLOW_TRANSFERS_UNIFORM, Mix.SLOW_PAYMENTS_UNIFORM, Mix.SLOW_MOSTLY_READS_UNIFORM)
                : Stream.of(Mix.values())
                        .filter(mix -> !mix.isSlow() && !mix.startsJvms())
                        .toList();
    }

    private Contender create(String system, Setup setup, Path directory) throws IOException {
        if (system.equals("postgres")) {
            return new PostgresContender(setup, directory);
        }
        String[] parts = system.replaceFirst("^consenso-", "").split("@", 2);
        if (parts.length == 2 && !jars.containsKey(parts[1])) {
            throw new IllegalArgumentException(system + " needs --jars=" + parts[1] + "=PATH");
        }
        Optional<String> build = parts.length == 2 ? Optional.ofNullable(jars.get(parts[1])) : Optional.empty();
        String engine = parts[0].replaceFirst("-default$", "");
        long memoryBytes = engine.equals(parts[0]) ? setup.memoryBytes() : DEFAULT_BYTES;
        return new ConsensoContender(setup, Protocol.named(engine), memoryBytes, build, directory);
    }

    private void takeTurns(Map<String, Contender> contenders, List<Mix> mixes) throws Exception {
        List<Map.Entry<String, Contender>> order = new ArrayList<>(contenders.entrySet());
        for (int round = 1; round <= rounds; round++) {
            for (Mix mix : mixes) {
                for (Map.Entry<String, Contender> each : order) {
                    if (each.getValue().supports(mix)) {
                        results.computeIfAbsent(new Cell(each.getKey(), mix), _ -> new ArrayList<>())
                                .add(each.getValue().run(mix, seconds));
                    }
                }
            }
            Collections.rotate(order, 1);
            print("round %d of %d has ended", round, rounds);
        }
    }

    private void report() {
        Table values = new Table(List.of(
                "mix", "system", "per second", "CPU µs", "compilers, % of a core", "p99 ms", "longest pause ms"));
        Table ratios = new Table(List.of("mix", "system", "per second", "lowest and highest round", "CPU time"));
        results.forEach((cell, turns) -> {
            values.add(List.of(
                    cell.mix().word(),
                    cell.system(),
                    text("%,.0f", median(turns.stream().mapToDouble(Turn::perSecond))),
                    text("%.0f", median(turns.stream().mapToDouble(Turn::cpuMicros))),
                    text("%.0f", median(turns.stream().mapToDouble(Turn::compilerPercent))),
                    text("%.0f", median(turns.stream().mapToDouble(Turn::p99Millis))),
                    text("%.0f", median(turns.stream().mapToDouble(Turn::pauseMillis)))));
            List<Turn> first = results.get(new Cell(systems.getFirst(), cell.mix()));
            if (first != null && !cell.system().equals(systems.getFirst())) {
                var range = ratios(first, turns, Turn::perSecond).summaryStatistics();
                ratios.add(List.of(
                        cell.mix().word(),
                        cell.system(),
                        text("%.2f", median(ratios(first, turns, Turn::perSecond))),
                        text("%.2f", range.getMin()) + ", " + text("%.2f", range.getMax()),
                        text("%.2f", median(ratios(first, turns, Turn::cpuMicros)))));
            }
        });
        section("Medians of the rounds", values);
        section(systems.getFirst() + ", divided by each other system in the same round", ratios);
    }

    private static DoubleStream ratios(List<Turn> first, List<Turn> other, ToDoubleFunction<Turn> value) {
        return IntStream.range(0, first.size())
                .mapToDouble(round -> value.applyAsDouble(first.get(round)) / value.applyAsDouble(other.get(round)));
    }

    private static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private static String text(String format, double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, format, value);
    }
}
