// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.cluster.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A follower of the ledger loses its power at a step of a capture, or of the installation of a snapshot. A step is a change
 * or a sync of a file or directory. After each failure, the follower must start and reach the state of the others.
 */
public final class LedgerPowerScenario implements Scenario {
    private static final String FOLLOWER = "c";
    private static final String FETCHING = "fetching the snapshot";
    private static final String INSTALLED = "snapshot installed";
    private static final int POWER_FAILED = 99;

    /** Both procedures have more steps than this. */
    private static final int STEPS_MIN = 20;

    /** Each snapshot adds files, and each file adds steps. In one group, the procedure would grow faster than it is tried. */
    private static final int STEPS_PER_GROUP = 5;

    /** A group mostly waits. */
    private static final int GROUPS_AT_ONCE = 2;

    /** After this time, a peer no longer keeps its log for a fetch. */
    private static final Duration LOG_KEPT = Duration.ofMillis(10_500);

    /** After this time, the peers have closed their connections to a stopped process. */
    private static final Duration IDLE_CLOSED = Duration.ofMillis(2_500);

    private final boolean isEachStep;

    public LedgerPowerScenario(boolean isEachStep) {
        this.isEachStep = isEachStep;
    }

    @Override
    public String name() {
        return "ledger: power loss at " + (isEachStep ? "each" : "one") + " step of a capture and an installation";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        cut(new Cuts("a capture", Steps::failsInCapture, launcher, protocol, data.resolve("capture")));
        cut(new Cuts("an installation", Steps::failsInInstallation, launcher, protocol, data.resolve("installation")));
    }

    private void cut(Cuts cuts) throws Exception {
        if (isEachStep) {
            int missed = cuts.atEachStep();
            require(missed > STEPS_MIN, "the power did not fail at step " + missed + " of " + cuts.name());
            print("  the power failed at each of %d steps of %s", missed - 1, cuts.name());
        } else {
            int step = 1 + Seed.random().nextInt(STEPS_MIN);
            require(
                    cuts.inOneGroup(step, 1).isEmpty(),
                    "the power did not fail at step " + step + " of " + cuts.name());
            print("  the power failed at step %d of %s", step, cuts.name());
        }
    }

    private interface Procedure {
        /** Returns false if the procedure ended before this step. */
        boolean failsAt(Steps steps, int step) throws Exception;
    }

    /** Cuts the power at steps of one procedure, which count from 1. */
    private record Cuts(String name, Procedure procedure, Path launcher, Protocol protocol, Path data) {
        /** Returns the first step that the procedure did not reach. */
        int atEachStep() throws InterruptedException, ExecutionException {
            AtomicInteger next = new AtomicInteger(1);
            Callable<Integer> groups = () -> {
                OptionalInt missed;
                do {
                    missed = inOneGroup(next.getAndAdd(STEPS_PER_GROUP), STEPS_PER_GROUP);
                } while (missed.isEmpty());
                return missed.getAsInt();
            };
            ExecutorService threads = Executors.newFixedThreadPool(GROUPS_AT_ONCE);
            try {
                int first = Integer.MAX_VALUE;
                for (Future<Integer> missed : threads.invokeAll(Collections.nCopies(GROUPS_AT_ONCE, groups))) {
                    first = Math.min(first, missed.get());
                }
                return first;
            } finally {
                threads.shutdown();
            }
        }

        /** Tries some steps in a new group. Returns the first one that the procedure did not reach, if there is one. */
        OptionalInt inOneGroup(int first, int count) {
            int step = first - 1;
            boolean hasFailed;
            Path directory = data.resolve("from-" + first);
            try (var nodes = new LedgerNodes(launcher, protocol, Files.createDirectories(directory), 1_000_000)) {
                nodes.start();
                // An order that fired would add the steps of its log entry.
                try (var load = new LedgerLoad(nodes, Duration.ofDays(1))) {
                    load.start(0);
                    var steps =
                            new Steps(nodes, load, directory.resolve("armed").toAbsolutePath());
                    do {
                        hasFailed = procedure.failsAt(steps, ++step);
                    } while (hasFailed && step + 1 < first + count);
                    steps.restart(0);
                    load.finish();
                }
            } catch (Exception e) {
                throw new IllegalStateException("at or before step " + step + " of " + name + ": " + e, e);
            }
            return hasFailed ? OptionalInt.empty() : OptionalInt.of(step);
        }
    }

    /**
     * The disk of the follower counts steps while the file {@code armed} exists. Each procedure begins with a new start of the
     * follower, and so checks what the one before has left.
     */
    private static final class Steps {
        private final LedgerNodes nodes;
        private final LedgerLoad load;
        private final Path armed;

        /** When the follower was stopped for the last installation. The peer that leads next has served nothing since. */
        private long stoppedAtNanos = System.nanoTime();

        Steps(LedgerNodes nodes, LedgerLoad load, Path armed) {
            this.nodes = nodes;
            this.load = load;
            this.armed = armed;
        }

        boolean failsInCapture(int step) throws Exception {
            restart(step);
            Files.createFile(armed);
            CompletableFuture<Long> taken = nodes.admin.checkpoint(PeerId.of(FOLLOWER));
            return failsBefore(taken::isDone);
        }

        boolean failsInInstallation(int step) throws Exception {
            restart(step);
            long fetches = nodes.timesLogged(FOLLOWER, FETCHING);
            // A peer keeps its log for some time after it has served a snapshot. So the two take turns to lead.
            boolean hasFailed = failsInCatchingUp(stoppedAtNanos);
            if (nodes.timesLogged(FOLLOWER, FETCHING) > fetches) {
                return hasFailed;
            }
            // The follower may have got the log from the other peer.
            restart(step);
            long installed = nodes.timesLogged(FOLLOWER, INSTALLED);
            hasFailed = failsInCatchingUp(System.nanoTime());
            require(hasFailed || nodes.timesLogged(FOLLOWER, INSTALLED) > installed, "no snapshot was installed");
            return hasFailed;
        }

        /** Leaves the follower behind, until the peers have dropped the log for what they served before this time. */
        private boolean failsInCatchingUp(long servedAtNanos) throws Exception {
            String next = nodes.leader().equals("a") ? "b" : "a";
            nodes.process(FOLLOWER).signal("-STOP");
            stoppedAtNanos = System.nanoTime();
            long keptNanos = servedAtNanos + LOG_KEPT.toNanos() - stoppedAtNanos;
            nodes.admin.transferLeadership(PeerId.of(next)).get();
            TimeUnit.NANOSECONDS.sleep(Math.max(keptNanos, IDLE_CLOSED.toNanos()));
            transfer(2 * LedgerNodes.TRAILING_ENTRIES);
            for (String other : nodes.ids()) {
                if (!other.equals(FOLLOWER)) {
                    nodes.admin.checkpoint(PeerId.of(other)).get();
                }
            }
            Files.createFile(armed);
            nodes.process(FOLLOWER).signal("-CONT");
            return failsBefore(() -> nodes.applied(FOLLOWER) >= nodes.client.index());
        }

        void restart(int step) throws Exception {
            nodes.process(FOLLOWER).kill();
            Files.deleteIfExists(armed);
            nodes.start(
                    FOLLOWER, Map.of("FAULTY_POWER_ARM", armed.toString(), "FAULTY_POWER_AT", Integer.toString(step)));
            transfer(3);
            nodes.requireEqualStates();
            if (nodes.leader().equals(FOLLOWER)) {
                nodes.admin.transferLeadership(PeerId.of("a")).get();
            }
        }

        private void transfer(int count) throws InterruptedException {
            for (int i = 0; i < count; i++) {
                load.transfer(0, Seed.random());
            }
        }

        private boolean failsBefore(Callable<Boolean> isDone) throws Exception {
            Process process = nodes.process(FOLLOWER).process();
            nodes.await("the end of the procedure", () -> !process.isAlive() || isDone.call());
            // Old files are deleted in the background. Those are steps too.
            if (!process.waitFor(1, TimeUnit.SECONDS)) {
                return false;
            }
            require(process.exitValue() == POWER_FAILED, "the follower has ended with " + process.exitValue());
            return true;
        }
    }
}
