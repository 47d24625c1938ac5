// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The faults of the real files of state machines. In half of the runs, a disk sometimes fails while a command is applied.
 * State machines with files of their own are also restarted once before their first snapshot.
 */
public final class StateDisks {
    private static final int COMMANDS_PER_FAILURE = 150;
    private static final int FAILURES_MAX = 3;
    private static final int COMMANDS_BEFORE_RESTART_MAX = 8;

    private static final String ON_FAILURE = "A replica whose disk fails must halt, or it skips the command and differs"
            + " from the others. Throw an IOError, or return the IOException from DiskState.diskError.";

    private static final String ON_RESTART =
            "A replica applies its log again after each start, so the state machine must"
                    + " start empty. If it keeps its data, commands are applied twice. If it stores the applied index and skips"
                    + " commands, their replies are lost, and a retry gets a wrong one. Implement DiskState, whose files the"
                    + " replica rebuilds, or delete the files in the constructor.";

    private final Simulation simulation;
    private final Application application;
    private final Verdict verdict;
    private final RandomGenerator random;
    private final boolean fails;
    private final int restartAfter;
    private final Set<PeerId> startedWithFiles = new TreeSet<>();
    private final Map<PeerId, Disk> disks = new HashMap<>();
    private final Set<Disk> replied = new LinkedHashSet<>();
    private boolean hasRestarted;
    private int failures;

    public StateDisks(
            Simulation simulation,
            Application application,
            Verdict verdict,
            boolean mayFailWrites,
            Machines<?> machines,
            RandomGenerator random) {
        this.simulation = simulation;
        this.application = application;
        this.verdict = verdict;
        this.random = random;
        fails = mayFailWrites && machines.hasFiles() && random.nextBoolean();
        restartAfter = 1 + random.nextInt(COMMANDS_BEFORE_RESTART_MAX);
    }

    /** Returns the disk of the process that starts now. */
    public Disk start(SimulatedNode node, String group, Machines<?> ofBuild) {
        Disk disk = new Disk(node, group, ofBuild);
        disks.put(node.peer(), disk);
        return disk;
    }

    /** Returns whether a fault of this class has halted the running replica. */
    public boolean hasHalted(PeerId peer, Throwable cause) {
        Disk disk = disks.get(peer);
        if (disk == null || !disk.hasFailed || !(cause instanceof Error || PresumedDiskError.isBehind(cause))) {
            return false;
        }
        disk.hasHalted = true;
        return true;
    }

    /** Returns how many replicas these faults have stopped or restarted, at most. */
    public int interruptions() {
        return failures + (hasRestarted ? 1 : 0);
    }

    public int failures() {
        return failures;
    }

    /** Returns the mistakes that may have caused the failure of the run with this message. */
    public List<String> hints(String message) {
        List<String> hints = new ArrayList<>();
        if (!startedWithFiles.isEmpty()) {
            hints.add(startedWithFiles + " restarted with the files of an earlier process. " + ON_RESTART);
        }
        for (Disk disk : replied) {
            if (!disk.hasHalted || message.contains(" at " + disk.failedIn + ".")) {
                hints.add("The disk of " + disk.node.peer() + " failed in entry " + disk.failedIn
                        + ", and the state machine still replied. " + ON_FAILURE);
            }
        }
        return hints;
    }

    /** The files of the state machine of one process. */
    public final class Disk {
        private final SimulatedNode node;
        private final String group;
        private final Machines<?> machines;
        private final int incarnation;
        private final long lastIndexAtStart;
        private final long startMillis;
        private final Map<String, Path> directories = new TreeMap<>();
        private Runnable onFailure = () -> {};
        private boolean hasSnapshot;
        private boolean hasFailed;
        private boolean mustHalt;
        private boolean hasHalted;
        private long failedIn;
        private boolean hasFailedInReplay;

        /**
         * A replica that applies an entry from before its start cannot know whether an exception was the acknowledged outcome.
         * It serves nothing, and goes on until a seal decides that. The disk fails again at the end of the entry, which must
         * halt it.
         */
        private boolean mayFinishEntry;

        private int commands;

        private Disk(SimulatedNode node, String group, Machines<?> machines) {
            this.machines = machines;
            this.node = node;
            this.group = group;
            incarnation = node.incarnations();
            lastIndexAtStart = node.disk().lastIndex();
            startMillis = node.host().wallMillis();
        }

        /** Returns the directory for files that the state machine opens itself. */
        public Path ownDirectory() {
            Path own = node.disk().applicationDirectory(group);
            try (Stream<Path> files = Files.list(own)) {
                if (files.findAny().isPresent()) {
                    startedWithFiles.add(node.peer());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            directories.put("own", own);
            return own;
        }

        public void opened(Path live) {
            directories.put("live", live);
        }

        public void onFailure(Runnable action) {
            onFailure = action;
        }

        /** Returns whether the trial has let this disk fail. */
        public boolean hasFailed() {
            return hasFailed;
        }

        /** The replica has taken or restored a snapshot. */
        public void hasSnapshot() {
            hasSnapshot = true;
        }

        /** Applies a command, sometimes while the disk fails. */
        public Bytes applying(Command command, Supplier<Bytes> apply) {
            requireNoError();
            if (!machines.hasFiles() || application.isCalm()) {
                return apply.get();
            }
            if (machines.hasOwnFiles() && !hasRestarted && !hasSnapshot && ++commands == restartAfter) {
                hasRestarted = true;
                simulation.after(Duration.ZERO, this::restart);
            }
            if (!fails || hasFailed || failures == FAILURES_MAX || random.nextInt(COMMANDS_PER_FAILURE) != 0) {
                return apply.get();
            }
            failures++;
            hasFailed = true;
            failedIn = command.index();
            hasFailedInReplay = failedIn <= lastIndexAtStart || command.timeMillis() <= startMillis;
            simulation.note("the disk of the state machine fails on " + node.peer());
            onFailure.run();
            return whileFailing(apply);
        }

        /** Ends an entry. A state that has kept its writes in memory so far fails now. */
        public void entryApplied(DiskState files) throws IOException {
            requireNoError();
            mayFinishEntry = false;
            if (hasFailed) {
                mustHalt = true;
                throw new IOException("the disk of " + node.peer() + " fails (injected by the trial)");
            }
            files.entryApplied();
        }

        /** Returns whether the replica must halt for this exception of a command, so that it is no reply. */
        public boolean haltsFor(Exception thrown, ReplicatedState machine) {
            boolean isOfDisk = hasFailed && PresumedDiskError.isBehind(thrown);
            boolean isPresumed = isOfDisk
                    && machine.feature(DiskState.class)
                            .filter(files -> !PresumedDiskError.isReportedBy(files))
                            .isPresent();
            mayFinishEntry |= isPresumed && hasFailedInReplay && !mustHalt;
            mustHalt |= isPresumed;
            if (halts(machine)) {
                return true;
            } else if (isOfDisk) {
                throw new AssertionError(
                        "the disk of " + node.peer() + " failed in entry " + failedIn + ", and the state machine threw "
                                + thrown.getClass().getSimpleName() + ", which counts as the reply. " + ON_FAILURE,
                        thrown);
            }
            return false;
        }

        /** Returns whether the state machine reports an error of its disk, for which the replica must halt. */
        public boolean halts(ReplicatedState machine) {
            mustHalt |= hasFailed
                    && machine.feature(DiskState.class)
                            .flatMap(DiskState::diskError)
                            .isPresent();
            return mustHalt;
        }

        private void requireNoError() {
            if (mustHalt && !mayFinishEntry) {
                verdict.found(new AssertionError(node.peer() + " continues after an error of its state's disk"));
            }
        }

        /** Records whether the state machine replies although its disk has failed. Call it before the comparison. */
        public void replies() {
            if (hasFailed) {
                replied.add(this);
            }
        }

        /** Paths fail, because a file takes the place of each directory. Open channels fail by the interrupt. */
        private Bytes whileFailing(Supplier<Bytes> apply) {
            directories.values().forEach(Disk::hide);
            Thread.currentThread().interrupt();
            try {
                return apply.get();
            } finally {
                Thread.interrupted();
                directories.values().forEach(Disk::reveal);
            }
        }

        private static void hide(Path directory) {
            try {
                Files.move(directory, hidden(directory));
                Files.createFile(directory);
            } catch (IOException e) {
                throw new AssertionError("cannot hide " + directory, e);
            }
        }

        private static void reveal(Path directory) {
            try {
                TemporaryFiles.delete(directory);
                Files.move(hidden(directory), directory);
            } catch (IOException | UncheckedIOException e) {
                throw new AssertionError("cannot bring back " + directory, e);
            }
        }

        private static Path hidden(Path directory) {
            return directory.resolveSibling(directory.getFileName() + "~hidden");
        }

        private void restart() {
            if (node.isUp() && node.incarnations() == incarnation) {
                simulation.note(node.peer() + " is restarted before its first snapshot");
                node.kill();
                node.restart();
            }
        }
    }
}
