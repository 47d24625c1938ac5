// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.storage.rocksdb.FaultyDisk.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs several processes on one storage directory, one after the other. Each of them ends with a fault. Afterwards a
 * copy of the directory is opened without faults, and the next process starts from the original. The copy must contain
 *
 * <ul>
 *   <li>every acknowledged write in full, and all or nothing of a write that was in progress or failed;
 *   <li>the hard state and the floor that belong to exactly these writes; only the latest compactions may be lost;
 *   <li>each group's newest acknowledged snapshot, or a complete one whose commit was in progress.
 * </ul>
 */
final class RestartSequence {
    private final FaultyDisk disk;
    private final Path directory;
    private final long seed;
    private final String replay;
    private StoredModel stored = StoredModel.EMPTY;
    private StoredModel acknowledged = StoredModel.EMPTY;
    private int boot;

    /** The states that the logs may have: the last one that is certainly durable, and all later ones. */
    private final List<StoredModel> possible = new ArrayList<>();

    /** Snapshots whose commit was in progress or failed, by group. */
    private final Map<String, Set<Optional<Stored>>> possibleSnapshots = new HashMap<>();

    /** @param test the Maven test selection that reproduces a failure, with its seed */
    RestartSequence(FaultyDisk disk, Path root, long seed, String test) throws IOException {
        this.disk = disk;
        replay = "./mvnw -pl consensus-storage-rocksdb -am package -Dtest=" + test;
        this.seed = seed;
        directory = Files.createDirectories(root.resolve("storage" + seed)).toRealPath();
    }

    int boot() {
        return boot;
    }

    /**
     * Runs one process and checks what it leaves on disk. Throws {@link AssertionError} if the storage violates its
     * contract.
     */
    Outcome boot(DiskFault fault, int steps, ScriptedProcess.End end) throws IOException, InterruptedException {
        return verify(fault, steps, end, run(disk, fault, steps, end));
    }

    /** Copies the directory without a sync, and boots from the copy. Only a completed start must make it durable. */
    Outcome bootFromCopy(boolean isSparse, DiskFault fault, int steps, ScriptedProcess.End end)
            throws IOException, InterruptedException {
        DiskImage original = DiskImage.of(directory);
        original.copyTo(directory, isSparse);
        Outcome outcome = run(disk.afterCopy(), fault, steps, end);
        if (outcome.lines().stream().noneMatch(line -> line.startsWith("opened "))) {
            original.copyTo(directory, isSparse);
        }
        return verify(fault, steps, end, outcome);
    }

    private Outcome run(FaultyDisk on, DiskFault fault, int steps, ScriptedProcess.End end)
            throws IOException, InterruptedException {
        boot++;
        return on.run(
                directory,
                fault,
                ScriptedProcess.class,
                directory.toString(),
                Long.toString(seed),
                Integer.toString(boot),
                Integer.toString(steps),
                end.name());
    }

    private Outcome verify(DiskFault fault, int steps, ScriptedProcess.End end, Outcome outcome) {
        try {
            check(fault, outcome, steps, end);
            stored = recovered();
        } catch (AssertionError | IOException | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + ", boot " + boot + ", " + fault + ", ended " + end + " with " + outcome.exit()
                            + ": "
                            + e.getMessage() + "\nthe disk: " + outcome.report() + "\nthe last lines: "
                            + last(outcome.lines(), 12) + "\nto reproduce: " + replay,
                    e);
        }
        return outcome;
    }

    private static List<String> last(List<String> lines, int count) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }

    private void check(DiskFault fault, Outcome outcome, int steps, ScriptedProcess.End end) {
        possible.clear();
        possible.add(stored);
        possibleSnapshots.clear();
        StorageScript script = new StorageScript(seed, boot);
        acknowledged = stored;
        int next = 1;
        boolean isOpen = false;
        for (String line : outcome.lines()) {
            String[] words = line.split(" ", 3);
            switch (words[0]) {
                case "opened" -> {
                    require(words.length > 1 && line.equals("opened " + stored), line + " expected " + stored);
                    isOpen = true;
                }
                case "acknowledged", "failed", "snapshot-failed", "read-failed" -> {
                    int number = Integer.parseInt(words[1]);
                    boolean isAcknowledged = words[0].equals("acknowledged");
                    // An unfinished fetch is not synced. Damage in it is noticed when it is complete.
                    boolean isTornFetch =
                            words[0].equals("snapshot-failed") && line.contains("the fetched snapshot was discarded");
                    require(isAcknowledged || isTornFetch || fault.kind() != DiskFault.Kind.NONE, line);
                    take(script.step(number, acknowledged), isAcknowledged);
                    next = isAcknowledged || !words[0].startsWith("snapshot") ? number + 1 : number;
                }
                case "skipped" -> next = Integer.parseInt(words[1]) + 1;
                case "BUG:" -> throw new AssertionError(line);
                case "open-failed" -> require(fault.kind() != DiskFault.Kind.NONE, line);
                default -> require(!line.startsWith("Exception in"), line);
            }
        }
        if (isOpen && next <= steps) {
            take(script.step(next, acknowledged), false);
        }
        requireExit(fault, outcome.exit(), end);
    }

    private static void requireExit(DiskFault fault, int exit, ScriptedProcess.End end) {
        boolean isPower = exit == FaultyDisk.POWER_FAILED && (fault.powerAt() > 0 || end == ScriptedProcess.End.POWER);
        boolean isEnd = exit == 0 && end != ScriptedProcess.End.POWER;
        boolean isFault = exit == 3 && fault.kind() != DiskFault.Kind.NONE;
        require(isPower || isEnd || isFault, "an unexpected exit");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }

    private void take(StorageScript.Step step, boolean isAcknowledged) {
        if (step instanceof StorageScript.Write write) {
            StoredModel after = acknowledged.with(write.batches());
            if (isAcknowledged && write.isDurable()) {
                possible.clear();
            }
            possible.add(after);
            acknowledged = isAcknowledged ? after : acknowledged;
        } else if (step instanceof StorageScript.Snapshot snapshot && snapshot.isFinished()) {
            Set<Optional<Stored>> unsure = possibleSnapshots.computeIfAbsent(snapshot.group(), _ -> new HashSet<>());
            if (isAcknowledged) {
                // A newer snapshot may exist although its commit failed.
                long index = snapshot.stored().meta().index();
                unsure.removeIf(other -> other.orElseThrow().meta().index() <= index);
                acknowledged = acknowledged.withSnapshot(snapshot.group(), snapshot.stored());
            } else {
                unsure.add(Optional.of(snapshot.stored()));
            }
        }
    }

    private StoredModel recovered() throws IOException {
        Path copy = directory.resolveSibling("copy-of-" + directory.getFileName());
        DurableFiles.deleteTree(copy);
        CrashImage.take(directory, copy);
        try (RocksStorage storage = RocksStorage.open(copy, ScriptedProcess.SELF, ScriptedProcess.OPTIONS)) {
            StoredModel found = StoredModel.read(storage);
            ScriptedProcess.requireSnapshots(storage, found);
            requirePossible(found);
            return found;
        }
    }

    private void requirePossible(StoredModel found) {
        boolean isPossible =
                possible.stream().anyMatch(state -> state.withSnapshotsOf(found).equals(found));
        require(isPossible, "found " + found + ", expected one of " + possible);
        for (String name : StoredModel.GROUPS) {
            Optional<Stored> snapshot = found.group(name).snapshot();
            Optional<Stored> expected = acknowledged.group(name).snapshot();
            boolean isUnsure = possibleSnapshots.getOrDefault(name, Set.of()).contains(snapshot);
            require(
                    isUnsure || snapshot.equals(expected),
                    "group " + name + ": found snapshot " + snapshot + ", expected " + expected);
        }
    }
}
