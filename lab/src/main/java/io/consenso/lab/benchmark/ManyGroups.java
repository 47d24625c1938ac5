// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static io.consenso.lab.Printout.print;

import io.consenso.examples.Protocol;
import io.consenso.lab.benchmark.GroupsRun.Size;
import io.consenso.lab.benchmark.GroupsSystem.Group;
import io.consenso.lab.measure.CpuTime;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Measures what many groups on the same three nodes cost: their throughput and the costs of a write, compared with one
 * group or with other systems, and the CPU time and memory of idle groups. All nodes run in one process.
 */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "groups",
        description = "Measures what many groups on the same three nodes cost.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ManyGroups implements Callable<Integer> {
    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
    private Protocol engine;

    @Option(names = "--groups", defaultValue = "1000", description = "How many groups write; 1000 by default.")
    private int groups;

    @Option(names = "--idle", defaultValue = "10000", description = "How many are idle at the end; 10000 by default.")
    private int idle;

    @Option(names = "--in-flight", defaultValue = "1024", description = "Writes in flight in all groups together.")
    private int inFlight;

    @Option(names = "--each", description = "Writes in flight in each group; replaces --in-flight.")
    private Integer each;

    @Option(names = "--seconds", defaultValue = "10", description = "How long each measurement takes.")
    private int seconds;

    @Option(
            names = "--warm-up",
            description = "Seconds of load before each measurement; --seconds by default. "
                    + "With --systems, it ends earlier if the compiler has settled.")
    private Integer warmUp;

    @Option(names = "--active", description = "Measures only the groups that write: no single group, no idle ones.")
    private boolean isActiveOnly;

    @Option(
            names = "--systems",
            split = ",",
            description = "Compares the groups that write in these systems, each in its own JVM: consenso-raft, "
                    + "consenso-paxos, sofa-jraft. consenso-raft@0.8 is that release.")
    private List<String> systems;

    @Option(
            names = "--loads",
            split = ",",
            description = "Several loads for --systems, as groups and writes in each: 64x1,64x16,1000x1.")
    private List<String> loads;

    @Option(names = "--rounds", defaultValue = "3", description = "How often --systems are measured; 3 by default.")
    private int rounds;

    @Option(
            names = "--jars",
            defaultValue = "",
            description = "NAME=PATH,...: the jars of the lab for the systems that end in @NAME.")
    private String jars;

    @Option(names = "--peers", defaultValue = "", description = "The jar with the other libraries.")
    private String peers;

    @Spec
    private CommandSpec spec;

    public static void main(String[] args) {
        System.exit(new CommandLine(new ManyGroups())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        warmUp = warmUp == null ? seconds : warmUp;
        long writes = each == null ? inFlight : (long) each * groups;
        if (groups < 1 || seconds < 1 || rounds < 1 || warmUp < 0 || writes < 1 || writes > Integer.MAX_VALUE) {
            throw new ParameterException(
                    spec.commandLine(), "the numbers of groups, writes, seconds and rounds must be positive");
        }
        inFlight = (int) writes;
        if (systems == null && loads != null) {
            throw new ParameterException(spec.commandLine(), "--loads works only with --systems");
        }
        if (systems != null) {
            return comparison().run() ? 0 : 1;
        }
        try (GroupsSystem system = new ConsensoGroups(engine)) {
            if (isActiveOnly) {
                load(system, system.start(groups));
            } else {
                measureAll(system);
            }
        }
        return 0;
    }

    private GroupsComparison comparison() {
        try {
            Builds builds = new Builds(jars, peers);
            systems.forEach(Systems::requireGroups);
            systems.forEach(builds::require);
            return new GroupsComparison(
                    systems.stream().distinct().toList(),
                    builds,
                    new GroupsRun.Settings(rounds, warmUp, seconds, sizes()));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private List<Size> sizes() {
        return loads == null
                ? List.of(new Size(groups, Math.max(inFlight, groups)))
                : loads.stream()
                        .map(ManyGroups::size)
                        .distinct()
                        .sorted(Comparator.comparingInt(Size::groups))
                        .toList();
    }

    private static Size size(String load) {
        if (!load.matches("[1-9][0-9]{0,4}x[1-9][0-9]{0,3}")) {
            throw new IllegalArgumentException("'" + load + "' in --loads must be between 1x1 and 99999x9999");
        }
        String[] parts = load.split("x", -1);
        int count = Integer.parseInt(parts[0]);
        return new Size(count, count * Integer.parseInt(parts[1]));
    }

    private void measureAll(GroupsSystem system) throws IOException, InterruptedException {
        double one = load(system, system.start(1));

        awaitSleep();
        long heapBefore = heap();
        List<Group> all = new ArrayList<>(system.start(groups));
        print("  %.2f of one group", load(system, all) / one);

        all.addAll(system.start(idle - groups));
        awaitSleep();
        double cpu = cpuShare();
        print(
                "%,d idle groups: %.1f %% of a core on each node, %.1f KiB of heap per replica, %d threads",
                all.size(),
                100 * cpu / BenchGroup.SIZE,
                (heap() - heapBefore) / 1024.0 / all.size() / BenchGroup.SIZE,
                ManagementFactory.getThreadMXBean().getThreadCount());
        wake(all);
    }

    /** Prints the figures of these groups under load, and returns their writes per second. */
    private double load(GroupsSystem system, List<Group> active) throws IOException, InterruptedException {
        print("groups: %,d, writes in flight: %,d", active.size(), Math.max(inFlight, active.size()));
        GroupsLoad.Result result = GroupsLoad.run(system, active, inFlight, warmUp, seconds);
        System.out.println(result);
        return result.perSecond();
    }

    /** Writes once to each group, at the same time. */
    private static void wake(List<Group> sleeping) {
        byte[] command = new byte[GroupsLoad.COMMAND_BYTES];
        long start = System.nanoTime();
        List<CompletableFuture<Boolean>> failures = sleeping.stream()
                .map(group -> group.write(command).handle((_, failure) -> failure != null))
                .toList();
        long failed = failures.stream().filter(CompletableFuture::join).count();
        print("one write to each: %.1f s, %d failed", (System.nanoTime() - start) / 1e9, failed);
    }

    private static void awaitSleep() throws InterruptedException {
        Thread.sleep(ConsensoGroups.SLEEP_AFTER.plusSeconds(5).toMillis());
    }

    /** Returns how many cores this process uses on average, with the compiler. */
    private double cpuShare() throws IOException, InterruptedException {
        CpuTime cpu = CpuTime.ofThisProcess();
        long at = System.nanoTime();
        Thread.sleep(Duration.ofSeconds(seconds).toMillis());
        CpuTime.Used used = cpu.used();
        return (double) (used.workNanos() + used.compilerNanos()) / (System.nanoTime() - at);
    }

    private static long heap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
