// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.autopilot.AutopilotScenario;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.cluster.Seed;
import io.consenso.tests.processes.jobs.ArchiveScenario;
import io.consenso.tests.processes.jobs.QueueScenario;
import io.consenso.tests.processes.kv.DamageScenario;
import io.consenso.tests.processes.kv.FullDiskScenario;
import io.consenso.tests.processes.kv.GrowingStateScenario;
import io.consenso.tests.processes.kv.KillScenario;
import io.consenso.tests.processes.kv.LostMajorityScenario;
import io.consenso.tests.processes.kv.MachineScenario;
import io.consenso.tests.processes.kv.MembersScenario;
import io.consenso.tests.processes.kv.PowerLossScenario;
import io.consenso.tests.processes.kv.RecoveryScenario;
import io.consenso.tests.processes.kv.SlowLinkScenario;
import io.consenso.tests.processes.kv.SmallVolumeScenario;
import io.consenso.tests.processes.kv.UpgradeScenario;
import io.consenso.tests.processes.ledger.ClosingScenario;
import io.consenso.tests.processes.ledger.LedgerKillScenario;
import io.consenso.tests.processes.ledger.LedgerMembersScenario;
import io.consenso.tests.processes.ledger.LedgerPowerScenario;
import io.consenso.tests.processes.ledger.LedgerRetryScenario;
import io.consenso.tests.processes.ledger.LedgerUpgradeScenario;
import io.consenso.tests.processes.locks.LockScenario;
import io.consenso.tests.processes.migration.TableMigrationScenario;
import io.consenso.tests.processes.overload.OverloadScenario;
import io.consenso.tests.processes.partitions.PartitionsScenario;
import io.consenso.tests.processes.partitions.PartitionsUpgradeScenario;
import io.consenso.tests.processes.standby.TakeOverScenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs the scenarios one after the other on each engine. Prints PASS or FAIL for each, and exits with 1 if any failed.
 */
@NullUnmarked // picocli fills the fields
@Command(
        name = "smoke",
        description = "Kills, restarts, stops and disconnects real nodes under load.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Smoke implements Callable<Integer> {
    @Option(names = "--engine", defaultValue = Protocol.BOTH, description = "raft, paxos, or both (default).")
    private String engine;

    @Option(
            names = "--hang-seconds",
            defaultValue = "20",
            description = "For how many seconds the name server does not answer; 20 by default.")
    private int hangSeconds;

    @Option(
            names = "--queued-jobs",
            defaultValue = "" + TableMigrationScenario.JOBS_MIN,
            description = "How many jobs the job queue migrates; at least and by default ${DEFAULT-VALUE}.")
    private int queuedJobs;

    @Option(
            names = "--short",
            description = "Runs each scenario with one engine, and leaves out the long ones unless named.")
    private boolean isShort;

    @Option(names = "--without", description = "Leaves out the scenarios whose names contain this text, unless named.")
    private List<String> without = new ArrayList<>();

    @Option(names = "--seed", description = "Selects the requests and faults; 1 with --short, and otherwise random.")
    private Long seed;

    @Parameters(index = "0", hidden = true, description = "The script that starts a node.")
    private Path launcher;

    @Parameters(
            index = "1",
            defaultValue = "",
            paramLabel = "PART OF A NAME",
            description = "Runs only the scenarios whose names contain this text.")
    private String part;

    private Smoke() {}

    /** A short run alternates between the engines in this order. */
    private List<Scenario> shortScenarios() {
        return List.of(
                new KillScenario(),
                new RecoveryScenario(),
                new PowerLossScenario(),
                new FullDiskScenario(),
                new DamageScenario());
    }

    private List<Scenario> longScenarios() {
        return List.of(
                new LockScenario(),
                new LostMajorityScenario(),
                new MembersScenario(),
                new SlowLinkScenario(),
                new MachineScenario(hangSeconds),
                new UpgradeScenario(),
                new SmallVolumeScenario(),
                new GrowingStateScenario(0),
                new GrowingStateScenario(6),
                new OverloadScenario(),
                new LedgerKillScenario(),
                new LedgerRetryScenario(),
                new LedgerUpgradeScenario(),
                new ClosingScenario(),
                new LedgerMembersScenario(),
                new LedgerPowerScenario(false),
                new LedgerPowerScenario(true),
                new AutopilotScenario("kv", isShort),
                new AutopilotScenario("ledger", isShort),
                new PartitionsScenario(),
                new TableMigrationScenario(queuedJobs, true),
                new TableMigrationScenario(queuedJobs, false),
                new QueueScenario(),
                new ArchiveScenario(),
                new PartitionsUpgradeScenario(),
                new TakeOverScenario());
    }

    private List<Scenario> scenarios() {
        return isShort && part.isEmpty()
                ? shortScenarios()
                : Stream.concat(shortScenarios().stream(), longScenarios().stream())
                        .toList();
    }

    /** Returns the names of all scenarios. */
    public static List<String> names() {
        return new Smoke().scenarios().stream().map(Scenario::name).toList();
    }

    /** The first argument is the script that starts a node. The others are those of the command line. */
    public static void main(String[] args) {
        CommandLine line = new CommandLine(new Smoke());
        String names = names().stream().map(name -> "%n  " + name).collect(Collectors.joining());
        line.getCommandSpec().usageMessage().footer("%nScenarios:" + names);
        line.setParameterExceptionHandler((e, _) -> complain(e));
        line.setExecutionExceptionHandler((e, _, _) -> {
            if (e instanceof IllegalArgumentException) {
                return complain(e);
            }
            throw e;
        });
        System.exit(line.execute(args));
    }

    private static int complain(Exception e) {
        System.err.println("smoke: " + e.getMessage());
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    public Integer call() throws IOException {
        if (queuedJobs < TableMigrationScenario.JOBS_MIN) {
            throw new IllegalArgumentException("--queued-jobs must be at least " + TableMigrationScenario.JOBS_MIN);
        }
        List<Protocol> protocols = Protocol.allNamed(engine);
        List<Scenario> scenarios = scenarios().stream()
                .filter(scenario -> part.isEmpty()
                        ? without.stream().noneMatch(scenario.name()::contains)
                        : scenario.name().contains(part))
                .toList();
        if (scenarios.isEmpty()) {
            throw new IllegalArgumentException("no scenario contains '" + part + "' in its name");
        }
        if (seed == null) {
            seed = isShort ? 1 : Seed.fresh();
        }
        print("requests and faults of --seed=%d", seed);
        int failed = 0;
        for (Protocol protocol : protocols) {
            for (Scenario scenario : scenarios) {
                Protocol inTurn = protocols.get(scenarios.indexOf(scenario) % protocols.size());
                if (!isShort || protocol == inTurn) {
                    failed += passes(scenario, protocol) ? 0 : 1;
                }
            }
        }
        return failed == 0 ? 0 : 1;
    }

    private boolean passes(Scenario scenario, Protocol protocol) throws IOException {
        String name = protocol.word() + ": " + scenario.name();
        Path data = Files.createTempDirectory("consenso-smoke");
        long began = System.nanoTime();
        try {
            Seed.use(seed);
            scenario.run(launcher, protocol, data);
            DirectoryTree.delete(data);
            print("PASS %s (%.0f s)", name, (System.nanoTime() - began) / 1e9);
            return true;
        } catch (Scenario.NotRun e) {
            DirectoryTree.delete(data);
            print("NOT RUN %s: %s", name, e.getMessage());
            return true;
        } catch (Throwable e) {
            print("FAIL %s: %s; data and logs are in %s", name, e, data);
            e.printStackTrace(System.out);
            return false;
        }
    }
}
