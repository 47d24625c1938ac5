// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import com.sun.management.OperatingSystemMXBean;
import io.consenso.ReplicatedState;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.Protocol;
import io.consenso.lab.overload.HealthyLoadTrial;
import io.consenso.lab.overload.OverloadTrial;
import io.consenso.testkit.TrialContract;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.TrialFailure;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.Workload;
import io.consenso.tests.coordination.trial.RecipeTrial;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs simulated groups of replicated registers under load and faults, one seed after the other. Prints the results and
 * exits with 1 if a run failed.
 */
@NullUnmarked // picocli fills the fields
@Command(
        name = "simulate",
        description = "Runs simulated groups of replicas under load and faults, one seed after the other.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Simulate implements Callable<Integer> {
    private static final long PROGRESS_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long STOP_SECONDS_MAX = 20;
    private static final long SEEDS = 100;
    private static final int FEATURED = 20;
    private static final long FRESH_MAX = 1L << 40;
    private static final String COVERAGE = "--coverage";
    private static final Pattern WORD = Pattern.compile("(?:[^\\s']|'[^']*')+");

    @Option(
            names = "--engine",
            defaultValue = "raft",
            description = "raft (default), paxos, or both with the same seeds.")
    private String engine;

    @Option(
            names = "--style",
            defaultValue = "active",
            description =
                    "How the registers are replicated: active (default), semi-active, passive, a list with commas, or all. "
                            + "All styles run with the same seeds.")
    private String style;

    @Option(
            names = "--recipes",
            description =
                    "Tests locks, elections, barriers, counters and maps of the coordination service instead of registers. "
                            + "Uses only the options for seeds, engines, minutes and threads.")
    private boolean recipes;

    @Option(
            names = "--overload",
            description = "Tests load peaks, narrow and long links, and slow members. "
                    + "Uses only the options for seeds, engines, minutes and threads.")
    private boolean overload;

    @Option(
            names = "--healthy-load",
            description = "Tests that a load that meets its deadlines without shedding is never refused. "
                    + "Uses only the options for seeds, engines, minutes and threads.")
    private boolean healthyLoad;

    @Option(names = "--seeds", description = "How many seeds each engine runs with; 100 by default.")
    private Long seeds;

    @Option(
            names = "--seed",
            description = "The first seed, and the only one without --seeds or --seeds-min; random by default.")
    private Long seed;

    @Option(
            names = "--schedule",
            description = "Injects these faults instead of random ones; a failed run prints its schedule.")
    private String schedule;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "KIND",
            description = "Injects only these kinds of faults, such as leave,crash; all kinds by default.")
    private List<String> kinds = List.of();

    @Option(names = "--minutes", description = "Starts no run after this many minutes.")
    private Long minutes;

    @Option(names = "--seeds-min", description = "Runs at least so many seeds, and more until --minutes have passed.")
    private Long seedsMin;

    @Option(names = "--nightly", description = "Runs new seeds until Ctrl-C, also after failures.")
    private boolean nightly;

    @Option(
            names = "--threads",
            defaultValue = "2",
            description = "How many runs are executed in parallel; 2 by default.")
    private int threads;

    @Option(names = "--replicas", description = "How many replicas; 3 or 5 by default.")
    private Integer replicas;

    @Option(names = "--groups", description = "How many groups share the nodes; by default mostly 1, else 2, 3 or 5.")
    private Integer groups;

    @Option(
            names = "--featured",
            paramLabel = "PERCENT",
            description = "In how many of 100 runs the registers draw files, views, timers and a feed; 20 by default.")
    private int featured = FEATURED;

    @Option(names = "--witness", description = "The last replica of each group is a witness.")
    private boolean witness;

    @Option(
            names = "--autopilot",
            description = "An autopilot founds the group and follows a list that changes, while volumes are lost.")
    private boolean autopilot;

    @Option(
            names = "--partitions",
            description =
                    "The registers are in partitions that move between the nodes; --replicas counts their copies.")
    private boolean partitions;

    @Option(
            names = "--faulty-seconds",
            defaultValue = "20",
            description = "For how many virtual seconds each run injects faults; 20 by default.")
    private long faultySeconds;

    @Option(
            names = "--replay",
            paramLabel = "FILE",
            description = "Runs this command once for each line of options in the file; # starts a comment.")
    private Path replay;

    @Option(
            names = "--expect",
            split = ",",
            paramLabel = "EFFECT",
            description = "Fails unless these kinds of faults, effects of the report, or 'lost frames' occur.")
    private List<String> expected = List.of();

    @SuppressWarnings("unused") // main looks for it
    @Option(
            names = COVERAGE,
            description = "Also prints how much of the engines and the runtime the runs cover; slower.")
    private boolean coverage;

    private final CountDownLatch reported = new CountDownLatch(1);
    private volatile boolean stopping;
    private long reportedNanos = System.nanoTime();

    public static void main(String[] args) throws Exception {
        System.exit(List.of(args).contains(COVERAGE) ? new Coverage().measure(Simulate.class, args) : execute(args));
    }

    /** Runs the command and returns its exit code. */
    static int execute(String... args) {
        CommandLine line = new CommandLine(new Simulate());
        line.setParameterExceptionHandler((e, _) -> {
            System.err.println("simulate: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
        return line.execute(args);
    }

    @Override
    public Integer call() throws IOException {
        try {
            if (replay != null) {
                return replay(Files.readAllLines(replay));
            }
            if (healthyLoad) {
                HealthyLoadTrial trial = new HealthyLoadTrial();
                return simulateSeeds("healthy-load", trial::run, () -> System.out.println(trial.summary()));
            }
            if (overload) {
                return simulateSeeds("overload", OverloadTrial::run, () -> {});
            }
            return recipes ? simulateSeeds("recipes", RecipeTrial::run, () -> {}) : simulate();
        } finally {
            reported.countDown();
        }
    }

    /** Runs all lines one after the other, even if one fails. */
    private static int replay(List<String> lines) {
        int passed = 0;
        int failed = 0;
        for (String line : lines) {
            List<String> options = words(line);
            if (!options.isEmpty()) {
                System.out.println(line);
                if (execute(options.toArray(String[]::new)) == 0) {
                    passed++;
                } else {
                    failed++;
                }
            }
        }
        System.out.printf("replayed: %d passed, %d failed%n", passed, failed);
        return failed == 0 && passed > 0 ? 0 : 1;
    }

    /** Splits a line like a shell: single quotes group a word, and # outside of quotes starts a comment. */
    static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(MatchResult::group)
                .takeWhile(word -> !word.startsWith("#"))
                .map(word -> word.replace("'", ""))
                .toList();
    }

    private int simulate() {
        List<TestSubject> subjects = subjects();
        Set<FaultKind> faults = faultKinds();
        Campaign campaign = campaign(
                subjects.stream().map(subject -> trial(subject, faults)).toList());
        System.out.println("first seed: " + campaign.firstSeed() + "; parallel runs: " + threads);
        stopAtCtrlC();
        long cpuBefore = cpuNanos();
        Campaign.Outcome outcome = campaign.run();
        TrialReport report = outcome.report();
        long unmet = 0;
        for (int i = 0; i < subjects.size(); i++) {
            TrialReport own = outcome.reports().get(i);
            System.out.println(subjects.get(i).name() + ": " + own.summary());
            unmet += new Expectation(expected).check(own) ? 0 : own.runs();
        }
        printSpeed(report.runs(), cpuBefore);
        // Other tools parse this line.
        System.out.printf(
                "%d passed, %d failed%n",
                report.runs() - unmet, outcome.failures().size() + unmet);
        return outcome.failures().isEmpty() && unmet == 0 && report.runs() > 0 ? 0 : 1;
    }

    private int simulateSeeds(String name, ObjLongConsumer<EngineFactory<?>> trial, Runnable summary) {
        if ((overload && recipes) || (healthyLoad && (overload || recipes))) {
            throw new CommandLine.ParameterException(
                    new CommandLine(this), "choose --overload or --recipes or --healthy-load");
        }
        if (!expected.isEmpty()) {
            throw new CommandLine.ParameterException(
                    new CommandLine(this), "--" + name + " reports no effects for --expect");
        }
        long first = seed == null ? ThreadLocalRandom.current().nextLong(FRESH_MAX) : seed;
        System.out.println("first seed: " + first + "; parallel runs: " + threads);
        stopAtCtrlC();
        List<Protocol> protocols = named(() -> Protocol.allNamed(engine));
        SeedCampaign campaign = new SeedCampaign(
                name,
                trial,
                protocols,
                first,
                seeds(),
                nightly ? Integer.MAX_VALUE : 1,
                stopCondition(protocols.size()));
        return campaign.run(threads, atMost(), summary) ? 0 : 1;
    }

    /** An engine and a style of replication. */
    private record TestSubject(Protocol protocol, Registers registers) {
        String name() {
            return registers == Registers.ACTIVE ? protocol.word() : protocol.word() + ", " + registers.word();
        }
    }

    private List<TestSubject> subjects() {
        List<Registers> styles = named(() -> Registers.allNamed(style));
        return named(() -> Protocol.allNamed(engine)).stream()
                .flatMap(protocol -> styles.stream().map(registers -> new TestSubject(protocol, registers)))
                .toList();
    }

    private <T> T named(Supplier<T> choice) {
        try {
            return choice.get();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(new CommandLine(this), e.getMessage(), e);
        }
    }

    private long seeds() {
        if (nightly || seedsMin != null) {
            return Long.MAX_VALUE;
        }
        return seeds == null ? (seed == null ? SEEDS : 1) : seeds;
    }

    /** Returns the condition that a campaign checks once before each run. */
    private BooleanSupplier stopCondition(int runsPerSeed) {
        if (seedsMin == null) {
            return () -> stopping;
        } else if (seedsMin < 1 || minutes == null || seeds != null) {
            throw new CommandLine.ParameterException(
                    new CommandLine(this), "--seeds-min must be positive, needs --minutes, and replaces --seeds");
        }
        long runsMin = Math.multiplyExact(seedsMin, runsPerSeed);
        TimedSearch search = new TimedSearch(runsMin, Duration.ofMinutes(minutes), System::nanoTime);
        return () -> stopping || !search.tryStart();
    }

    private Duration atMost() {
        return minutes == null || seedsMin != null ? Duration.ofDays(1_000) : Duration.ofMinutes(minutes);
    }

    private Campaign campaign(List<? extends Trial<?>> trials) {
        Campaign campaign = new Campaign(trials)
                .threads(threads)
                .stopWhen(stopCondition(trials.size()))
                .onProgress(this::progress)
                .onFailure(this::print);
        long first = seed == null ? campaign.firstSeed() : seed;
        return campaign.seeds(first, seeds()).atMost(atMost()).failuresMax(nightly ? Integer.MAX_VALUE : 1);
    }

    private Trial<?> trial(TestSubject subject, Set<FaultKind> faults) {
        Protocol protocol = subject.protocol();
        Registers registers = subject.registers();
        TestedEngine<?> tested = engine(protocol);
        Trial<ReplicatedState> trial = Trial.ofVarying(tested.factory(), random -> registers.draw(random, featured));
        if (partitions) {
            if (witness || groups != null) {
                throw new CommandLine.ParameterException(
                        new CommandLine(this), "--partitions cannot be combined with --witness or --groups");
            }
            trial.withPartitions()
                    .clients(2, 4)
                    .workload(Workload.registers(6))
                    .electionTimeout(tested.timeout())
                    .engines(tested::factory);
        } else {
            TrialContract.configured(tested, trial).comparingWholeStates();
        }
        trial.faults(options -> faults.isEmpty() ? options : options.withKinds(faults))
                .faultyFor(Duration.ofSeconds(faultySeconds))
                .replayedBy("lab/simulate --engine=" + protocol.word()
                        + (registers == Registers.ACTIVE ? "" : " --style=" + registers.word())
                        + " --faulty-seconds=" + faultySeconds
                        + (featured == FEATURED ? "" : " --featured=" + featured)
                        + (replicas == null ? "" : " --replicas=" + replicas)
                        + (groups == null ? "" : " --groups=" + groups)
                        + (kinds.isEmpty() ? "" : " --faults=" + String.join(",", kinds))
                        + (witness ? " --witness" : "")
                        + (autopilot ? " --autopilot" : "")
                        + (partitions ? " --partitions" : ""));
        if (autopilot && !partitions) {
            trial.withAutopilot().replicas(3, 4, 5, 6);
        }
        if (witness) {
            trial.withWitness();
        }
        if (replicas != null) {
            trial.replicas(replicas);
        }
        if (groups != null) {
            named(() -> trial.groups(groups));
        }
        if (schedule != null) {
            trial.schedule(FaultSchedule.parse(schedule));
        }
        return trial;
    }

    private Set<FaultKind> faultKinds() {
        return named(() -> kinds.stream().map(FaultKind::parse).collect(Collectors.toSet()));
    }

    private static TestedEngine<?> engine(Protocol protocol) {
        // These classes need the internals of their engines, so they are compiled with the engines' tests.
        String name = switch (protocol) {
            case RAFT -> "io.consenso.raft.TestedRaft";
            case PAXOS -> "io.consenso.paxos.TestedPaxos";
        };
        try {
            return Class.forName(name)
                    .asSubclass(TestedEngine.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the lab needs the tests of the engines; build without maven.test.skip", e);
        }
    }

    /** Ctrl-C stops new runs. The process ends when the current runs have been reported. */
    private void stopAtCtrlC() {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            stopping = true;
                            try {
                                reported.await(STOP_SECONDS_MAX, TimeUnit.SECONDS);
                            } catch (InterruptedException _) {
                                Thread.currentThread().interrupt();
                            }
                        },
                        "stop"));
    }

    private void print(TrialFailure failure) {
        System.out.println(failure.getMessage());
    }

    private void progress(TrialReport soFar) {
        long now = System.nanoTime();
        if (now - reportedNanos >= PROGRESS_NANOS) {
            reportedNanos = now;
            System.out.println(soFar.runs() + " runs passed");
        }
    }

    static void printSpeed(long runs, long cpuNanosBefore) {
        System.out.printf(Locale.ROOT, "%.0f runs per CPU minute%n", runs * 60e9 / (cpuNanos() - cpuNanosBefore));
    }

    static long cpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }
}
