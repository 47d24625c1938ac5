// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.PeerId;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.spi.Storage;
import io.consenso.spi.StorageFullException;
import io.consenso.tests.fixtures.FailingMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * A separate process that executes a {@link StorageScript} on a storage. It prints the result of each step: {@code
 * acknowledged n}, {@code failed n}, {@code snapshot-failed n} (it is tried again), {@code skipped n} or {@code
 * read-failed n}. It prints {@code BUG} if the storage violates its contract.
 */
final class ScriptedProcess {
    static final PeerId SELF = PeerId.of("a");

    /** The files of this journal have 64 KiB, so they are often used again, and some writes need a larger one. */
    static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(1 << 20).build();

    /** How the process ends if no fault ends it earlier. */
    enum End {
        /** The power fails. */
        POWER,
        /** The process is killed. The operating system and its page cache keep running. */
        KILLED,
        /** The storage is closed. */
        CLOSED
    }

    private final Path directory;
    private final StorageScript script;
    private RocksStorage storage;
    private StoredModel model;

    private ScriptedProcess(Path directory, StorageScript script) throws IOException {
        this.directory = directory;
        this.script = script;
        storage = open(directory);
        model = StoredModel.read(storage);
    }

    /** Tries again once, as an operator would. The first attempt may leave data that is only in the page cache. */
    private static RocksStorage open(Path directory) throws IOException {
        try {
            return RocksStorage.open(directory, SELF, OPTIONS);
        } catch (IOException e) {
            say("open-failed " + e);
            return RocksStorage.open(directory, SELF, OPTIONS);
        }
    }

    /** Arguments: directory, seed, boot, number of steps, and the {@link End}. */
    public static void main(String[] args) throws Exception {
        if (isMemoryFailing()) {
            Method run = FailingMemory.load(ScriptedProcess.class).getDeclaredMethod("run", String[].class);
            run.setAccessible(true);
            run.invoke(null, (Object) args);
        } else {
            run(args);
        }
    }

    private static boolean isMemoryFailing() {
        return DiskFault.Kind.MEMORY.name().equalsIgnoreCase(System.getenv("FAULTY_KIND"));
    }

    private static void run(String[] args) throws IOException {
        if (isMemoryFailing()) {
            say("fault: memory");
            FailingMemory.fail(
                    Long.parseLong(System.getenv("FAULTY_AT")), Long.parseLong(System.getenv("FAULTY_COUNT")));
        }
        Path directory = Path.of(args[0]);
        try {
            ScriptedProcess process = new ScriptedProcess(
                    directory, new StorageScript(Long.parseLong(args[1]), Integer.parseInt(args[2])));
            say("opened " + process.model);
            process.runSteps(Integer.parseInt(args[3]));
            process.end(End.valueOf(args[4]));
        } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
            say("open-failed " + e);
            if (End.valueOf(args[4]) == End.POWER) {
                failPower(directory);
            }
            Runtime.getRuntime().halt(3);
        }
    }

    private static void say(String line) {
        System.out.println(line);
        System.out.flush();
    }

    private void runSteps(int steps) throws IOException {
        for (int number = 1; number <= steps; number++) {
            switch (script.step(number, model)) {
                case StorageScript.Write write -> {
                    if (!write(number, write)) {
                        return;
                    }
                }
                case StorageScript.Snapshot snapshot -> snapshot(number, snapshot);
                case StorageScript.Read _ -> read(number);
                case StorageScript.Reopen _ -> reopen(number);
            }
        }
    }

    private boolean write(int number, StorageScript.Write write) {
        try {
            writeWhenThereIsSpace(write);
            model = model.with(write.batches());
            say("acknowledged " + number);
            return true;
        } catch (StorageFullException e) {
            say("failed " + number + " " + e.getMessage());
            return false;
        } catch (IOException | OutOfMemoryError e) {
            say("failed " + number + " " + e.getMessage());
        }
        for (int i = 0; i < 3; i++) {
            try {
                storage.write(write.batches());
                say("BUG: a write after a failed one was acknowledged");
            } catch (IOException | OutOfMemoryError _) {
                say("refused");
            }
        }
        return false;
    }

    /** A write that found no space has not begun, so a node repeats it. */
    private void writeWhenThereIsSpace(StorageScript.Write write) throws IOException {
        for (int attempt = 1; attempt < 20; attempt++) {
            try {
                storage.write(write.batches());
                return;
            } catch (StorageFullException _) {
                say("full");
            }
        }
        storage.write(write.batches());
    }

    private void snapshot(int number, StorageScript.Snapshot step) {
        // A failed snapshot is tried again immediately, as a replica does.
        for (int attempt = 1; attempt <= 3; attempt++) {
            try {
                if (step.isFetched()) {
                    fetch(step);
                } else {
                    take(step);
                }
                if (step.isFinished()) {
                    model = model.withSnapshot(step.group(), step.stored());
                }
                say("acknowledged " + number);
                return;
            } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
                say("snapshot-failed " + number + " " + e.getMessage());
            }
        }
        say("skipped " + number);
    }

    private void take(StorageScript.Snapshot step) throws IOException {
        Stored stored = step.stored();
        try (Writing writing = storage.snapshots(step.group()).create(stored.meta())) {
            writing.out().write(StorageScript.content(step.group(), stored.meta(), stored.length()));
            if (step.isFinished()) {
                check(writing.commit(), stored);
            }
        }
    }

    private void fetch(StorageScript.Snapshot step) throws IOException {
        Stored stored = step.stored();
        byte[] content = StorageScript.content(step.group(), stored.meta(), stored.length());
        try (Writing writing = storage.snapshots(step.group()).fetch(stored)) {
            int from = (int) writing.position();
            int to = step.isFinished() ? content.length : Math.max(from, content.length / 2);
            writing.out().write(content, from, to - from);
            if (step.isFinished()) {
                check(writing.commit(), stored);
            }
        }
    }

    private static void check(Stored committed, Stored expected) {
        if (!committed.equals(expected)) {
            say("BUG: committed was " + committed + ", expected " + expected);
        }
    }

    private void read(int number) {
        try {
            StoredModel found = StoredModel.read(storage);
            // A snapshot may exist although its commit failed.
            if (!found.withSnapshotsOf(model).equals(model)) {
                say("BUG: read " + found + " expected " + model);
            }
            requireSnapshots(storage, found);
            say("acknowledged " + number);
        } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
            say("read-failed " + number + " " + e);
        }
    }

    private void reopen(int number) throws IOException {
        storage.close();
        storage = RocksStorage.open(directory, SELF, OPTIONS);
        read(number);
    }

    /** Fails unless all snapshots can be read and have the expected content. */
    static void requireSnapshots(Storage storage, StoredModel model) throws IOException {
        for (String name : StoredModel.GROUPS) {
            if (model.group(name).snapshot().isPresent()) {
                Stored stored = model.group(name).snapshot().get();
                byte[] expected = StorageScript.content(name, stored.meta(), stored.length());
                try (var in = storage.snapshots(name).open(stored)) {
                    if (!Arrays.equals(in.readAllBytes(), expected)) {
                        throw new AssertionError("group " + name + ": wrong content in snapshot " + stored);
                    }
                }
            }
        }
    }

    /** Not Files.delete, because it first checks whether the file exists. */
    private static void failPower(Path directory) {
        throw new IllegalStateException(
                "the power goes on: " + directory.resolve("POWER").toFile().delete());
    }

    private void end(End end) throws IOException {
        say("end " + List.of(end));
        switch (end) {
            case POWER -> failPower(directory);
            case KILLED -> Runtime.getRuntime().halt(0);
            case CLOSED -> storage.close();
        }
    }
}
