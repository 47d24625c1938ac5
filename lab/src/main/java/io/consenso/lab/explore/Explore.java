// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.examples.Protocol;
import io.consenso.lab.explore.check.Violation;
import io.consenso.testkit.picture.SpaceTimeDiagram;
import io.consenso.testkit.trace.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Explores scripts, or replays one case. Exits with 1 if a case fails. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "explore",
        description = "Runs simulated groups through short scripts, with enumerated faults in each phase.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Explore implements Callable<Integer> {
    private static final Path PICTURES = Path.of("target", "simulation");
    private static final long CASES = 100;

    @Option(
            names = "--script",
            split = ",",
            description =
                    "The scripts; by default all but the starts. 'starts' selects those, and 'late+' some of them.")
    private List<String> scripts = Script.ALL.stream().map(Script::name).toList();

    @Option(names = "--engine", defaultValue = Protocol.BOTH, description = "raft, paxos or both (default).")
    private String engine;

    @Option(names = "--leases", defaultValue = "both", description = "on, off or both (default).")
    private String leases;

    @Option(names = "--family", split = ",", description = "The families of cases; all by default.")
    private List<String> families = Space.FAMILIES;

    @Option(
            names = "--cases",
            description = "How many cases for each script, engine and setting of leases; 100 by default. "
                    + "With --minutes, the minimum; 1 by default.")
    private Long cases;

    @Option(names = "--minutes", description = "Runs further cases of all scripts until this many minutes have passed.")
    private Long minutes;

    @Option(names = "--threads", description = "How many cases run in parallel; one per core by default.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--part",
            defaultValue = "1/1",
            description = "Takes the cases from this part of each family, such as 2/5; from all by default.")
    private String part;

    @Option(names = "--seed", description = "Selects the cases, or the delays of --case; random by default.")
    private long seed = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);

    @Option(
            names = "--failures",
            defaultValue = "1",
            description = "Goes on to the next script after this many failures; 1 by default.")
    private int failuresMax;

    @Option(names = "--shares", description = "Also prints the share of each family that was covered.")
    private boolean shares;

    @Option(
            names = "--case",
            paramLabel = "FAULTS",
            description = "Runs only these faults, prints the phases, and writes a picture and a trace.")
    private String faults;

    private long run;
    private long failed;

    public static void main(String[] args) {
        System.exit(execute(args));
    }

    /** Runs the command and returns its exit code. */
    public static int execute(String... args) {
        CommandLine line = new CommandLine(new Explore());
        line.setParameterExceptionHandler((e, _) -> {
            System.err.println("explore: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
        return line.execute(args);
    }

    @Override
    public Integer call() throws IOException {
        List<Subject> subjects = checked(this::subjects);
        if (faults == null) {
            return explore(subjects);
        }
        int status = 0;
        for (Subject subject : subjects) {
            status |= replay(checked(() -> Case.parse(subject, seed, faults)));
        }
        return status;
    }

    private <T> T checked(Supplier<T> parsing) {
        try {
            return parsing.get();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(new CommandLine(this), e.getMessage(), e);
        }
    }

    private List<Subject> subjects() {
        if (cases() < 1 || failuresMax < 1 || threads < 1) {
            throw new IllegalArgumentException("--cases, --failures and --threads must be positive");
        }
        if (!Space.FAMILIES.containsAll(families)) {
            throw new IllegalArgumentException("--family is one of " + Space.FAMILIES + ", not " + families);
        }
        List<Boolean> settings = switch (leases) {
            case "on" -> List.of(true);
            case "off" -> List.of(false);
            case "both" -> List.of(false, true);
            default -> throw new IllegalArgumentException("--leases is on, off or both, not '" + leases + "'");
        };
        List<Subject> subjects = new ArrayList<>();
        for (Script script :
                scripts.stream().flatMap(name -> Script.allNamed(name).stream()).toList()) {
            for (Protocol protocol : Protocol.allNamed(engine)) {
                if (script.runsOn(protocol)) {
                    settings.forEach(hasLeases -> subjects.add(new Subject(script, protocol, hasLeases)));
                }
            }
        }
        if (subjects.isEmpty()) {
            throw new IllegalArgumentException("only paxos has flexible quorums");
        }
        return subjects;
    }

    private int explore(List<Subject> subjects) {
        Part chosen = checked(() -> Part.parse(part));
        System.out.println("seed: " + seed);
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes == null ? 0 : minutes);
        AtomicInteger next = new AtomicInteger();
        Runnable work = () -> {
            for (int i = next.getAndIncrement(); i < subjects.size(); i = next.getAndIncrement()) {
                long now = System.nanoTime();
                long endNanos = now + shareNanos(deadlineNanos - now, subjects.size() - i, threads);
                search(new Exploration(subjects.get(i), families, chosen, seed), endNanos);
            }
        };
        CompletableFuture.allOf(IntStream.range(0, threads)
                        .mapToObj(i ->
                                CompletableFuture.runAsync(work, task -> new Thread(task, "explore-" + i).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
        // Other tools parse this line.
        System.out.println((run - failed) + " passed, " + failed + " failed");
        return failed == 0 && run > 0 ? 0 : 1;
    }

    private long cases() {
        return cases == null ? (minutes == null ? CASES : 1) : cases;
    }

    /** Returns the time for the next subject. They do not take turns, because their families would fill the heap. */
    static long shareNanos(long leftNanos, int subjectsLeft, int threads) {
        return leftNanos / ((subjectsLeft + threads - 1) / threads);
    }

    private void search(Exploration exploration, long endNanos) {
        run(exploration, cases());
        while (System.nanoTime() - endNanos < 0 && !exploration.isOver(failuresMax)) {
            run(exploration, exploration.cases() + 1);
        }
        report(exploration);
    }

    private void run(Exploration exploration, long casesMax) {
        exploration.run(
                casesMax, failuresMax, failure -> System.out.println("case " + exploration.cases() + ": " + failure));
    }

    private synchronized void report(Exploration exploration) {
        run += exploration.cases();
        failed += exploration.failures().size();
        System.out.println(exploration.summary());
        if (shares) {
            exploration.shares().forEach(System.out::println);
        }
    }

    private static int replay(Case explored) throws IOException {
        Trace trace = Trace.recording();
        Run.Outcome outcome = Run.traced(explored, trace);
        String verdict = outcome.violation().map(Violation::toString).orElse("passed");
        System.out.println(explored);
        outcome.phases().forEach(phase -> System.out.println("  phase " + phase));
        System.out.println(verdict);
        Subject subject = explored.subject();
        String name =
                subject.script().name() + "-" + subject.protocol().word() + (subject.hasLeases() ? "-leases" : "");
        Files.createDirectories(PICTURES);
        System.out.println("trace: " + trace.writeTo(PICTURES.resolve(name + ".trace")));
        System.out.println("picture: "
                + SpaceTimeDiagram.of(trace)
                        .title(verdict)
                        .replay(explored.toString())
                        .writeHtml(PICTURES.resolve(name + ".html")));
        return outcome.violation().isEmpty() ? 0 : 1;
    }
}
