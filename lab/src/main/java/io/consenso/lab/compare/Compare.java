// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.compare;

import io.consenso.lab.Printout;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the engines under the same faults and prints the results as Markdown. All times are virtual, so a seed gives
 * the same figures on every machine.
 */
@NullUnmarked // picocli fills the fields
@Command(
        name = "compare",
        description = "Measures the engines side by side in the simulator and prints tables.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Compare implements Callable<Integer> {
    static final List<Comparison> COMPARISONS =
            List.of(new LossyLinks(), new StalledDisk(), new FailOver(), new SlowFollowers());

    @Option(names = "--seed", defaultValue = "1", description = "The first seed; 1 by default.")
    private long seed;

    @Option(
            names = "--seeds",
            defaultValue = "5",
            description = "How many runs are measured for each figure; 5 by default.")
    private int seeds;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            description = "For how many virtual seconds each run is measured; 3 by default.")
    private long seconds;

    public static void main(String[] args) {
        System.exit(new CommandLine(new Compare()).execute(args));
    }

    @Override
    public Integer call() {
        Effort effort = new Effort(seed, seeds, Duration.ofSeconds(seconds));
        for (Comparison comparison : COMPARISONS) {
            Printout.section(comparison.title(), comparison.table(effort));
        }
        return 0;
    }
}
