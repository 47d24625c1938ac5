// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;
import static io.consenso.tests.processes.standby.Site.EAST;
import static io.consenso.tests.processes.standby.Site.WEST;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.load.Timings;
import io.consenso.tests.processes.standby.Callers;
import io.consenso.tests.processes.standby.Sites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The measurements of {@code lab/bench standby}. The callers run in the site of the voters, until these move. */
@CommandLine.Command(
        name = "standby",
        description = "Measures three voters and three stand-bys of the ledger, with real processes.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class StandbyBenchmark implements Callable<Integer> {
    @Option(names = "--engine", description = "raft, paxos or both (default).")
    private String engines = Protocol.BOTH;

    @Option(names = "--round-trip", description = "The round trip between the sites in ms; 80 by default.")
    private int roundTripMillis = 80;

    @Option(names = "--rate", description = "Commands per second; 1000 by default.")
    private int rate = 1_000;

    @Option(names = "--seconds", description = "The length of each latency measurement and warm-up; 10 by default.")
    private int seconds = 10;

    public static void main(String[] args) {
        System.exit(new CommandLine(new StandbyBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        require(rate > 0 && seconds > 0 && roundTripMillis >= 0, "the rate and the times must be positive");
        for (Protocol protocol : Protocol.allNamed(engines)) {
            print("%s: %d commands per second, round trip %d ms", protocol.word(), rate, roundTripMillis);
            Path data = Files.createTempDirectory("consenso-standby");
            try (Sites sites = new Sites(protocol, data, Duration.ofMillis(roundTripMillis))) {
                try (Callers callers = new Callers(sites, EAST, "east")) {
                    latency(sites, callers);
                    move(sites, callers);
                }
                loss(sites);
            } catch (Exception e) {
                throw new IllegalStateException("data and logs are in " + data, e);
            }
            DirectoryTree.delete(data);
        }
        return 0;
    }

    private void latency(Sites sites, Callers callers) throws Exception {
        sites.want(EAST, EAST.ids(), List.of());
        sites.start(EAST.ids());
        callers.openAccounts();
        callers.start(rate);
        double without = medianMillis(callers, "without");
        sites.wantVotersIn(EAST);
        sites.start(WEST.ids());
        sites.awaitMembers(callers.admin(), EAST.ids(), WEST.ids());
        print("  ratio of the medians: %.2f (aim 1.1)", medianMillis(callers, "with") / without);
    }

    private double medianMillis(Callers callers, String label) throws InterruptedException {
        Thread.sleep(seconds * 1_000L);
        long began = System.nanoTime();
        Thread.sleep(seconds * 1_000L);
        double[] millis = callers.timings().between(began, System.nanoTime()).all().stream()
                .mapToDouble(each -> (each.atNanos() - each.begunNanos()) / 1e6)
                .sorted()
                .toArray();
        require(millis.length > 0, "no command was acknowledged");
        double median = millis[millis.length / 2];
        print(
                "  latency %s stand-bys: median %.2f ms, p99 %.2f ms, at %d per second",
                label, median, millis[millis.length * 99 / 100], millis.length / seconds);
        return median;
    }

    private static void move(Sites sites, Callers callers) throws Exception {
        long began = System.nanoTime();
        int failedBefore = callers.failures().size();
        sites.wantVotersIn(WEST);
        sites.awaitMembers(callers.admin(), WEST.ids(), EAST.ids());
        long ended = System.nanoTime();
        callers.finish();
        Timings during = callers.timings().between(began, System.nanoTime());
        print(
                "  planned move: longest wait %.0f ms (aim 1000), %d commands failed, complete after %.1f s",
                during.waitsNanos().getMax() / 1e6, callers.failures().size() - failedBefore, (ended - began) / 1e9);
    }

    /** After the move, the voters are in the west. */
    private void loss(Sites sites) throws Exception {
        Callers before = new Callers(sites, WEST, "before");
        try (before) {
            before.start(rate);
            before.awaitMore(3 * rate);
            sites.lose(WEST);
        }
        long began = System.nanoTime();
        sites.takeOver(EAST);
        try (Callers after = new Callers(sites, EAST, "after")) {
            after.start(10);
            after.awaitMore(1);
            long firstNanos = after.timings().firstNanos().orElseThrow();
            print(
                    "  sudden loss: %d acknowledged commands lost (aim %d)",
                    before.missingIn(after.booked()).size(), (long) rate * roundTripMillis / 1_000);
            print("  take-over: %.1f s from stopping the stand-bys to a write (aim 30)", (firstNanos - began) / 1e9);
        }
    }
}
