// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;
import static io.consenso.tests.processes.cluster.ProcessCluster.FOUNDERS;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.load.StateCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * The job queue goes from version 1 to 2 under load, node by node, and migrates its tables. Afterwards it must have
 * exactly the open jobs, a row of the index for each, and the same state on all members.
 */
public final class TableMigrationScenario implements Scenario {
    /** With fewer jobs, the migration could end before the kills. */
    public static final int JOBS_MIN = 100_000;

    private static final int COMMANDS_PER_STEP = 200;
    private static final int MEASURED_COMMANDS = 3_000;

    private final int jobs;
    private final boolean kills;

    /** Creates the scenario. Without kills, it prints how long the migration takes, and how long commands wait. */
    public TableMigrationScenario(int jobs, boolean kills) {
        this.jobs = jobs;
        this.kills = kills;
    }

    @Override
    public String name() {
        return "jobs: version 1 to 2 " + (kills ? "with kills" : "with the waits of commands");
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        ExpectedTables expected = new ExpectedTables(jobs);
        // With kills, some snapshots must fall into the migration. Otherwise the number is the default.
        try (var nodes = new JobNodes(protocol, data, jobs, kills ? jobs / 2_000 : 100_000);
                var load = new JobLoad(nodes, expected)) {
            for (String id : FOUNDERS) {
                nodes.start(id, 1);
            }
            nodes.awaitReady(1);
            load.fill(jobs);
            load.start();
            if (kills) {
                upgradeWithKills(nodes, load);
            } else {
                upgradeAndMeasure(nodes, load);
            }
            nodes.awaitReady(2);
            load.useVersion2();
            load.awaitMore(COMMANDS_PER_STEP);
            load.stop();
            expected.requireExactly(nodes.rows(FOUNDERS.getFirst()));
            StateCheck.requireEqualStates(nodes, nodes.client.admin());
            nodes.requireRunning();
        }
    }

    /** Returns as soon as the last node has been started, because the migration begins when it reports. */
    private void rollOut(JobNodes nodes, JobLoad load) throws Exception {
        for (String id : FOUNDERS) {
            nodes.awaitReady(1);
            load.awaitMore(COMMANDS_PER_STEP);
            if (kills) {
                nodes.process(id).kill();
            } else {
                nodes.stop(List.of(nodes.process(id)));
            }
            nodes.start(id, 2);
        }
    }

    private void upgradeWithKills(JobNodes nodes, JobLoad load) throws Exception {
        rollOut(nodes, load);
        String first = awaitLeaderAfter(nodes, jobs / 5);
        killAndStart(nodes, first, FOUNDERS);
        String second = awaitLeaderAfter(nodes, jobs / 2);
        killAndStart(nodes, second, List.of(second));
        nodes.awaitReady(2);
        // The check of the tables reads this node, so the new tables must also survive a start.
        nodes.process(FOUNDERS.getFirst()).kill();
        nodes.start(FOUNDERS.getFirst(), 2);
    }

    /** Returns the leader as soon as its migration has covered this many rows, or has ended. */
    private static String awaitLeaderAfter(JobNodes nodes, long rows) throws InterruptedException {
        return nodes.find("a leader that has migrated " + rows + " rows", () -> {
            nodes.requireRunning();
            return nodes.leader()
                    .filter(id -> nodes.progress(id).rowsDone() >= rows
                            || nodes.progress(id).version() == 2);
        });
    }

    private static void killAndStart(JobNodes nodes, String leader, List<String> victims) throws Exception {
        nodes.process(leader).kill();
        for (String id : victims) {
            nodes.process(id).kill();
        }
        Progress last = nodes.progress(leader);
        require(last.isMigrating(), "the migration has ended before the kill of " + victims + "; queue more jobs");
        print("  killed %s after %,d migrated rows", victims, last.rowsDone());
        for (String id : victims) {
            nodes.start(id, 2);
        }
    }

    private void upgradeAndMeasure(JobNodes nodes, JobLoad load) throws Exception {
        load.awaitMore(MEASURED_COMMANDS); // warms up
        long steadyFromNanos = System.nanoTime();
        load.awaitMore(MEASURED_COMMANDS);
        long steadyUntilNanos = System.nanoTime();
        rollOut(nodes, load);
        awaitLeaderAfter(nodes, 0);
        long fromNanos = System.nanoTime();
        awaitLeaderAfter(nodes, Long.MAX_VALUE);
        long untilNanos = System.nanoTime();
        load.awaitMore(COMMANDS_PER_STEP);
        printWaits("before the upgrade", load, steadyFromNanos, steadyUntilNanos);
        printWaits("migration of " + jobs + " jobs", load, fromNanos, untilNanos);
    }

    /** Prints the whole waits of the commands that were pending at some time of the phase. */
    private static void printWaits(String phase, JobLoad load, long fromNanos, long untilNanos) {
        LongSummaryStatistics waits = load.audit()
                .timings()
                .where(each -> each.atNanos() >= fromNanos && each.begunNanos() <= untilNanos)
                .waitsNanos();
        print(
                "  %s: %.1f s, %,d commands, mean wait %.1f ms, longest wait %.0f ms",
                phase,
                (untilNanos - fromNanos) / 1e9,
                waits.getCount(),
                waits.getAverage() / 1e6,
                waits.getMax() / 1e6);
    }
}
