// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.spring;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.tests.processes.cluster.BootProcess.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks the jar of the guide from outside, through its logs and its web server. Prints PASS or FAIL for each check, and
 * ends at the first failure. Arguments: {@code members} or {@code control}, a title, the jar, and a new directory.
 */
public final class SpringChecks {
    private static final String JOB = "report";
    private static final String LOCKED = "export";
    private static final int EXIT_AFTER_SIGTERM = 143;

    private final String title;
    private final Shops shops;
    private long stock = 1_000;

    private interface Check {
        void run() throws Exception;
    }

    private SpringChecks(String title, Shops shops) {
        this.title = title;
        this.shops = shops;
    }

    /** Runs the checks, and exits with 1 if one fails. */
    public static void main(String[] arguments) throws IOException {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        boolean passed;
        try (Shops shops = new Shops(Path.of(arguments[2]), Path.of(arguments[3]))) {
            SpringChecks checks = new SpringChecks(arguments[1], shops);
            passed = arguments[0].equals("control") ? checks.control() : checks.members();
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean members() {
        return check("three processes start, with probes and metrics", this::start)
                && check("the state is the same in all", this::order)
                && check("the lock admits one at a time", this::export)
                && check("the job continues after its process is paused", this::pause)
                && check("the job continues after its process is cut off", this::cutOff)
                && check("the job continues after its process is killed", this::kill)
                && check("a remote client shares state, lock and job", this::client)
                && check("a leader hands over at SIGTERM", this::terminate)
                && check("the job never ran twice at once within its lock time", () -> requireNoOverlap(JOB));
    }

    /** Shows that the checks can fail. */
    private boolean control() {
        return check("three processes in local mode are caught with job and lock at once", () -> {
            shops.startLocalOnes();
            awaitReady();
            shops.await(
                    "an overlap of the job", () -> Run.overlap(shops.runs(JOB)).isPresent());
            shops.await("an overlap under the lock", () -> {
                exportInAll();
                return Run.overlap(shops.runs(LOCKED)).isPresent();
            });
            System.out.println("  " + Run.overlap(shops.runs(JOB)).orElseThrow());
        });
    }

    private boolean check(String claim, Check check) {
        long began = System.nanoTime();
        try {
            check.run();
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
            System.out.println("PASS " + title + ": " + claim + " (" + seconds + " s)");
            return true;
        } catch (Exception e) {
            System.out.println("FAIL " + title + ": " + claim + ": " + e);
            return false;
        }
    }

    private void start() throws Exception {
        shops.startMembers();
        awaitReady();
        for (ShopProcess member : shops.members()) {
            require(member.probe("liveness") == 200, member.id() + " is not live");
            require(member.metric("voters") == 3, member.id() + " does not report three voters");
        }
    }

    /** Orders from each process, and reads from all. */
    private void order() throws Exception {
        awaitReady();
        for (ShopProcess process : shops.processes()) {
            order(process);
        }
        Answer refused =
                shops.processes().getFirst().send("POST", "/orders?count=5000").join();
        require(refused.status() == 409, "an order beyond the stock got " + refused);
        for (ShopProcess process : shops.processes()) {
            requireStock(process, process.get("/stock"));
        }
    }

    private void order(ShopProcess process) {
        stock -= 2;
        requireStock(process, process.send("POST", "/orders?count=2").join());
    }

    private void requireStock(ShopProcess process, Answer answer) {
        Answer expected = new Answer(200, Long.toString(stock));
        require(answer.equals(expected), process.id() + " gave " + answer + " instead of " + expected);
    }

    private void export() throws IOException {
        int before = shops.runs(LOCKED).size();
        exportInAll();
        require(shops.runs(LOCKED).size() == before + shops.processes().size(), "an export is not in the logs");
        requireNoOverlap(LOCKED);
    }

    private void exportInAll() {
        List<CompletableFuture<Answer>> answers = shops.processes().stream()
                .map(process -> process.send("POST", "/export"))
                .toList();
        answers.forEach(answer -> require(answer.join().status() == 200, "an export got " + answer.join()));
    }

    private void pause() throws Exception {
        ShopProcess runner = pauseInTheJob();
        awaitJobBeside(runner);
        runner.signal("-CONT");
        order();
    }

    private void cutOff() throws Exception {
        ShopProcess runner = pauseInTheJob();
        shops.disconnect(runner.id());
        runner.signal("-CONT");
        Instant cut = Instant.now();
        shops.await(runner.id() + " to be not ready", () -> runner.probe("readiness") == 503);
        require(runner.probe("liveness") == 200, runner.id() + " is not live");
        awaitJobBeside(runner);
        Answer answer = runner.get("/stock");
        require(answer.status() == 503, "a read without a majority got " + answer);
        require(!hasBegunSince(cut, runner), runner.id() + " began the job while it was cut off");
        shops.reconnect();
        order();
    }

    private void kill() throws Exception {
        ShopProcess runner = pauseInTheJob();
        runner.kill();
        awaitJobBeside(runner);
        runner.start();
        order();
    }

    private void client() throws Exception {
        ShopProcess client = shops.startClient();
        order();
        export();
        shops.await("the job in the client", () -> client.runs(JOB).stream().anyMatch(Run::hasEnded));
        terminate(client);
    }

    /**
     * Separates the two followers, and stops the leader. Neither has a majority then, so one begins an election only if
     * the leader tells it to. Its epoch shows that, without a measurement of time.
     */
    private void terminate() throws Exception {
        List<ShopProcess> others = new ArrayList<>(shops.members());
        others.removeIf(member -> member.metric("leader") == 1);
        require(others.size() == 2, "there is no single leader");
        ShopProcess leader = shops.members().stream()
                .filter(member -> !others.contains(member))
                .findFirst()
                .orElseThrow();
        shops.disconnect(others.get(0).id(), others.get(1).id());
        double epoch = leader.metric("epoch");
        terminate(leader);
        shops.await("a new epoch", () -> others.stream().anyMatch(member -> member.metric("epoch") > epoch));
        shops.reconnect();
        for (ShopProcess member : others) {
            shops.await(member.id() + " to be ready", () -> member.probe("readiness") == 200);
            order(member);
        }
        for (ShopProcess member : others) {
            terminate(member);
        }
    }

    private static void terminate(ShopProcess process) throws InterruptedException {
        process.terminate();
        require(process.process().waitFor(Shops.TIMEOUT.toSeconds(), TimeUnit.SECONDS), process.id() + " does not end");
        int exit = process.process().exitValue();
        require(exit == EXIT_AFTER_SIGTERM, process.id() + " ended with " + exit);
    }

    /** Returns a process that is paused between the begin and the end of the job. */
    private ShopProcess pauseInTheJob() throws Exception {
        Instant since = Instant.now();
        return shops.find("a run of the job", () -> {
            for (ShopProcess member : shops.members()) {
                if (isInTheJob(member, since)) {
                    member.signal("-STOP");
                    if (isInTheJob(member, since)) {
                        return Optional.of(member);
                    }
                    member.signal("-CONT");
                }
            }
            return Optional.empty();
        });
    }

    private static boolean isInTheJob(ShopProcess process, Instant since) throws IOException {
        return process.runs(JOB).stream().anyMatch(run -> run.begin().isAfter(since) && !run.hasEnded());
    }

    private static boolean hasBegunSince(Instant since, ShopProcess process) throws IOException {
        return process.runs(JOB).stream().anyMatch(run -> run.begin().isAfter(since));
    }

    private void awaitJobBeside(ShopProcess runner) throws Exception {
        List<Run> own = runner.runs(JOB);
        Run interrupted = own.getLast();
        require(interrupted.lockedUntil().isBefore(Instant.MAX), "ShedLock has not logged the lock time");
        shops.await(
                "the job in another process",
                () -> shops.runs(JOB).stream()
                        .anyMatch(run -> !run.process().equals(runner.id())
                                && run.begin().isAfter(interrupted.begin())));
        requireNoOverlap(JOB);
    }

    private void requireNoOverlap(String work) throws IOException {
        Run.overlap(shops.runs(work)).ifPresent(overlap -> require(false, overlap));
    }

    private void awaitReady() throws Exception {
        for (ShopProcess process : shops.processes()) {
            shops.await(process.id() + " to be ready", () -> {
                shops.requireRunning();
                return process.probe("readiness") == 200;
            });
        }
    }
}
