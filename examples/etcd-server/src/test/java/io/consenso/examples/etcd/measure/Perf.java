// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs etcd's own check of the performance on both servers. */
@Command(
        name = "perf",
        description = "Runs etcdctl check perf on both servers, for a minute each. Fails if only etcd passes.",
        mixinStandardHelpOptions = true)
final class Perf implements Callable<Integer> {
    private static final int MINUTES_MAX = 5;

    @Mixin
    private final Setup setup = new Setup();

    @Option(names = "--load", split = ",", description = "Some of s, m, l and xl; all by default.")
    private List<String> loads = List.of("s", "m", "l", "xl");

    @Option(names = "--without-etcd", description = "Checks only this server, which must pass all loads.")
    private boolean isAlone;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!List.of("s", "m", "l", "xl").containsAll(loads)) {
            throw new IllegalArgumentException("--load must be s, m, l or xl, but is " + loads);
        }
        List<String> missed = new ArrayList<>();
        try (Side ours = setup.ours(Side.MEMBERS, "")) {
            if (isAlone) {
                boolean passesAll = true;
                for (String load : loads) {
                    passesAll &= passes(ours, load);
                }
                return passesAll ? 0 : 1;
            }
            try (Side etcd = setup.etcd()) {
                Measurements.print("etcd %s", etcd.status().getVersion());
                for (String load : loads) {
                    boolean isRequired = passes(etcd, load);
                    if (!passes(ours, load) && isRequired) {
                        missed.add(load);
                    }
                }
            }
        }
        Measurements.print(missed.isEmpty() ? "passes wherever etcd passes" : "only etcd passes %s", missed);
        return missed.isEmpty() ? 0 : 1;
    }

    private static boolean passes(Side side, String load) throws IOException, InterruptedException {
        String endpoints =
                IntStream.range(0, Side.MEMBERS).mapToObj(side.members::url).collect(Collectors.joining(","));
        Path output = Files.createTempFile("check-perf", ".txt");
        Process check = new ProcessBuilder(
                        "etcdctl",
                        "--endpoints=" + endpoints,
                        "check",
                        "perf",
                        "--load=" + load,
                        // The keys of a check that could not delete them would stop the next one.
                        "--prefix=/perf-" + load + "/")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean passes = check.waitFor(MINUTES_MAX, TimeUnit.MINUTES) && check.exitValue() == 0;
            Measurements.print("%s %s load %s", side.name, passes ? "passes" : "fails", load);
            Files.readString(output)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.contains(" / 60 "))
                    .limit(10)
                    .forEach(line -> Measurements.print("    %s", line));
            side.awaitQuiet(Duration.ofMinutes(MINUTES_MAX));
            return passes;
        } finally {
            check.destroyForcibly();
            Files.delete(output);
        }
    }
}
