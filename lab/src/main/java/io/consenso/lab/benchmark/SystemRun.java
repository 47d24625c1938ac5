// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalProcess;
import io.consenso.lab.measure.Allocation;
import io.consenso.lab.measure.CpuTime;
import io.consenso.lab.measure.MachineCounters;
import io.consenso.lab.measure.RateCurve;
import io.consenso.lab.measure.Turns;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * Measures one system once and prints a {@link Row} for each value. Runs in its own process, which also creates the
 * load. Arguments: the number of the round, the name of the system, a directory, and those of the {@link Plan}.
 */
@SuppressWarnings("try") // a connection works until it is closed
public final class SystemRun {
    /** Begins a line that describes the system. */
    static final String SETTINGS = "settings: ";

    private static final int WARM_UP_IN_FLIGHT = 256;
    private static final double STEADY = 1.05;
    private static final int STEADY_SLICES = 4;

    /** The report shows this time in slices. While the compilers work, the throughput can stay low and then triple. */
    static final int WRITE_SECONDS_MIN = 60;

    static final int SLICE_SECONDS = 10;

    /** The first reads invalidate compiled code, and the compilers are busy again for about 10 s. */
    private static final int READ_SECONDS_MIN = 16;

    private static final double OPEN_LOOP_SHARE = 0.7;

    private final int firstRound;
    private final String name;
    private final Path directory;
    private final Plan plan;
    private final BenchSystem system;
    private final Turns turns;

    /** Each turn counts as a round. */
    private int round;

    private SystemRun(String[] args) throws ReflectiveOperationException {
        firstRound = Integer.parseInt(args[0]);
        round = firstRound;
        name = args[1];
        directory = Path.of(args[2]);
        plan = new Plan(Arrays.asList(args).subList(3, args.length));
        system = Systems.create(name);
        List<String> all = plan.startedWith(name);
        turns = new Turns(directory.resolveSibling(firstRound + ".turns"), all.indexOf(name), all.size());
    }

    /** Ends with an exception if the system fails. */
    public static void main(String[] args) throws Exception {
        LocalProcess.exitWithParent();
        SystemRun run = new SystemRun(args);
        System.out.println(SETTINGS + version(run.name) + run.system.settings());
        run.measureLoads();
        if (run.plan.number("failovers") > 0 && !Systems.isLimit(run.name)) {
            run.measureFaults();
        }
        System.exit(0);
    }

    private static String version(String system) throws IOException {
        Properties versions = new Properties();
        try (InputStream in = SystemRun.class.getResourceAsStream("/versions.properties")) {
            if (in != null) {
                versions.load(in);
            }
        }
        return versions.containsKey(system) ? versions.getProperty(system) + ", " : "";
    }

    private void measureLoads() throws Exception {
        try (BenchCluster cluster = new BenchCluster(system, name, directory.resolve("loads"))) {
            turns.take(cluster::start);
            int first = plan.numbers("bytes").getFirst();
            if (plan.includes("write")) {
                inTurns(() -> warmUp(cluster, first, false), () -> measureWrites(cluster, first));
            }
            if (plan.includes("read")) {
                inTurns(() -> warmUp(cluster, first, true), () -> measureReads(cluster, first));
            }
            turns.take(cluster::stopOrKill);
        }
        DirectoryTree.delete(directory.resolve("loads"));
    }

    private void inTurns(Turns.Work warmUp, Turns.Work measurement) throws Exception {
        round = firstRound;
        turns.take(warmUp);
        for (int turn = 0; turn < plan.number("turns"); turn++) {
            round = firstRound + turn;
            turns.take(measurement);
        }
    }

    private void measureReads(BenchCluster cluster, int bytes) throws Exception {
        for (int inFlight : plan.numbers("inflight")) {
            measure(cluster, "read", inFlight, bytes, Load.closedLoop(inFlight, bytes, true));
        }
    }

    private void measureWrites(BenchCluster cluster, int first) throws Exception {
        double best = 0;
        for (int bytes : plan.numbers("bytes")) {
            for (int inFlight : plan.numbers("inflight")) {
                double rate = measure(cluster, "write", inFlight, bytes, Load.closedLoop(inFlight, bytes, false));
                best = bytes == first ? Math.max(best, rate) : best;
            }
        }
        if (plan.includes("open") && !Systems.isLimit(name)) {
            measure(cluster, "open loop", 0, first, Load.openLoop(best * OPEN_LOOP_SHARE, first));
        }
    }

    /** Loads the system until its throughput has stopped rising. */
    private void warmUp(BenchCluster cluster, int bytes, boolean reads) throws Exception {
        Load load = Load.closedLoop(WARM_UP_IN_FLIGHT, bytes, reads);
        int leader = cluster.leader();
        CpuTime cpu = cluster.cpuTime();
        try (BenchConnection _ = cluster.connect(leader, load)) {
            RateCurve curve = new RateCurve();
            int slice = Math.min(plan.number("seconds"), 3);
            double best = 0;
            int secondsMin = Systems.isLimit(name) ? 0 : reads ? READ_SECONDS_MIN : WRITE_SECONDS_MIN;
            int secondsMax = plan.warmUpSecondsMax(reads);
            for (int steady = 0;
                    (steady < STEADY_SLICES || curve.seconds() < secondsMin) && curve.seconds() < secondsMax;
                    steady++) {
                for (int second = 0; second < slice; second++) {
                    curve.add(load.measure(1).perSecond());
                    if (!reads && curve.seconds() % SLICE_SECONDS == 0 && curve.seconds() <= WRITE_SECONDS_MIN) {
                        printSlice(curve, cpu.used());
                        cpu = cluster.cpuTime();
                    }
                }
                if (curve.meanOfLast(slice) > best * STEADY) {
                    best = curve.meanOfLast(slice);
                    steady = -1;
                }
            }
            String test = reads ? "read" : "write";
            print("warm-up", 0, 0, test + " s", curve.seconds());
            print("warm-up", 0, 0, test + " s to 80 %", curve.secondsToMostOfFullSpeed());
            System.out.println(Row.CURVE + test + ", " + curve);
        }
    }

    private void printSlice(RateCurve curve, CpuTime.Used used) {
        String test = Report.sliceUntil(curve.seconds()).test();
        print(test, 0, 0, Report.COMPLETED, curve.meanOfLast(SLICE_SECONDS) * SLICE_SECONDS);
        print(test, 0, 0, Report.COMPILER, used.compilerNanos() / 1e9);
    }

    private double measure(BenchCluster cluster, String test, int inFlight, int bytes, Load load) throws Exception {
        try (BenchConnection _ = cluster.connect(cluster.leader(), load)) {
            load.measure(Math.min(1, plan.number("seconds") / 4.0));
            cluster.allocatedBytes();
            CpuTime cpu = cluster.cpuTime();
            CpuTime loadCpu = CpuTime.ofThisProcess();
            Allocation loadAllocation = new Allocation();
            long start = System.nanoTime();
            long written = cluster.writtenBytes();
            long flushes = MachineCounters.diskFlushes();
            double stolen = MachineCounters.stolenSeconds();
            Load.Interval result = load.measureUntilASuccess(plan.number("seconds"));
            double seconds = (System.nanoTime() - start) / 1e9;
            long loadBytes = loadAllocation.bytes();
            CpuTime.Used used = cpu.used();
            long allocated = cluster.allocatedBytes();
            CpuTime.Used usedByLoad = loadCpu.used();
            double answered = result.micros().getTotalCount();
            if (answered == 0) {
                throw new IllegalStateException("no " + test + " has succeeded, " + result.failed() + " have failed");
            }
            print(test, inFlight, bytes, "per s", result.perSecond());
            for (double percentile : new double[] {50, 99, 99.9, 100}) {
                String metric = "p" + (percentile == 99.9 ? "99.9" : (int) percentile) + " ms";
                print(test, inFlight, bytes, metric, result.micros().getValueAtPercentile(percentile) / 1e3);
            }
            print(test, inFlight, bytes, "failed", (double) result.failed());
            print(test, inFlight, bytes, Report.CPU, used.workNanos() / 1e3 / answered);
            print(test, inFlight, bytes, Report.ALLOCATED, allocated / answered);
            print(test, inFlight, bytes, "compiler us", used.compilerNanos() / 1e3 / answered);
            print(test, inFlight, bytes, "load cpu us", usedByLoad.workNanos() / 1e3 / answered);
            print(test, inFlight, bytes, "load bytes", loadBytes / answered);
            print(test, inFlight, bytes, "disk bytes", (cluster.writtenBytes() - written) / answered / BenchGroup.SIZE);
            print(test, inFlight, bytes, "flushes per s", (MachineCounters.diskFlushes() - flushes) / seconds);
            print(test, inFlight, bytes, "stolen %", 100 * (MachineCounters.stolenSeconds() - stolen) / seconds);
            return result.perSecond();
        }
    }

    private void measureFaults() throws Exception {
        try (BenchCluster cluster = new BenchCluster(system, name, directory.resolve("faults"))) {
            cluster.start();
            fill(cluster, plan.number("commands"));
            restart(cluster);
            for (int i = 0; i < plan.number("failovers"); i++) {
                failOver(cluster, "kill", "-KILL");
                failOver(cluster, "silence", "-STOP");
            }
            cluster.stopOrKill();
        }
        DirectoryTree.delete(directory.resolve("faults"));
    }

    /** Writes this number of commands, or as many as the system can write in the longest time for a warm-up. */
    private void fill(BenchCluster cluster, long commands) throws Exception {
        int leader = cluster.leader();
        Load load = Load.closedLoop(1024, plan.numbers("bytes").getFirst(), false);
        try (BenchConnection _ = cluster.connect(leader, load)) {
            long end = System.nanoTime() + plan.number("warmup") * 1_000_000_000L;
            while (cluster.applied(leader) < commands && System.nanoTime() < end) {
                Thread.sleep(20);
            }
        }
        Thread.sleep(500);
    }

    /** Measures the time from the start of a follower's process until it has applied its log again. */
    private void restart(BenchCluster cluster) throws Exception {
        int leader = cluster.leader();
        int follower = (leader + 1) % BenchGroup.SIZE;
        long commands = cluster.applied(leader);
        cluster.awaitApplied(follower, commands);
        cluster.node(follower).kill();
        long start = System.nanoTime();
        cluster.node(follower).start();
        cluster.awaitApplied(follower, commands);
        print("restart", 0, 0, "s", (System.nanoTime() - start) / 1e9);
        print("restart", 0, 0, "commands", (double) commands);
    }

    /** Measures the time from a signal to the leader until another replica has answered a new command. */
    private void failOver(BenchCluster cluster, String test, String signal) throws Exception {
        int leader = cluster.leader();
        Load one = Load.paused(100, 128);
        Load other = Load.paused(100, 128);
        try (BenchConnection _ = cluster.connect((leader + 1) % BenchGroup.SIZE, one);
                BenchConnection _ = cluster.connect((leader + 2) % BenchGroup.SIZE, other)) {
            // The leader of jgroups-raft sends missing entries only when it has been idle for a second.
            Thread.sleep(2000);
            long start = System.nanoTime();
            cluster.node(leader).signal(signal);
            one.resume();
            other.resume();
            cluster.await(
                    "a new leader",
                    Duration.ofMillis(1),
                    () -> one.hasSucceededSince(start) || other.hasSucceededSince(start));
            print(test, 0, 0, "s", (System.nanoTime() - start) / 1e9);
        }
        cluster.node(leader).kill();
        cluster.node(leader).start();
        cluster.awaitApplied(leader, cluster.applied(cluster.leader()));
    }

    private void print(String test, int inFlight, int bytes, String metric, double value) {
        System.out.println(new Row(round, name, test, inFlight, bytes, metric, value));
    }
}
