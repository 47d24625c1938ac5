// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.dependability;

import io.consenso.lab.Printout;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints tables of quorums, availability and repair times. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "dependability",
        description = "Availability, repair times and quorums: by formula, and measured in the simulator.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Dependability implements Callable<Integer> {
    @Option(names = "--seed", defaultValue = "1", description = "The first seed; 1 by default.")
    private long seed;

    @Option(
            names = "--seeds",
            defaultValue = "5",
            description = "How many runs are measured for each repair time; 5 by default.")
    private int seeds;

    @Option(
            names = "--hours",
            defaultValue = "1",
            description = "For how many virtual hours availability is measured; 1 by default.")
    private long hours;

    public static void main(String[] args) {
        System.exit(new CommandLine(new Dependability()).execute(args));
    }

    @Override
    public Integer call() {
        if (seeds < 1 || hours < 1) {
            System.err.println("dependability: --seeds and --hours must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Printout.section("Members that stop", Quorums.crash());
        Printout.section("Members that lie", Quorums.arbitrary());
        Printout.section("Without service in a year", Availability.formula());
        Printout.section(
                "Nodes up for 60 s and down for 6 s on average",
                new Availability(seed, Duration.ofHours(hours)).table());
        Printout.section("Repair times", new RepairTimes(seed, seeds).table());
        return 0;
    }
}
