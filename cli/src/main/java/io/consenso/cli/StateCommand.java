// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ForeignText;
import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.cli.internal.state.BackupState;
import io.consenso.cli.internal.state.ShownRow;
import io.consenso.cli.internal.state.StateSource;
import io.consenso.client.Admin;
import io.consenso.runtime.internal.history.store.Archive;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** A command that reads the state of a group or of each partition, from running nodes or from a backup. */
@NullUnmarked // picocli fills the fields
abstract class StateCommand extends ReadingCommand {
    @Option(names = "--index", paramLabel = "NAME", description = "Uses the keys of this index of the table.")
    String index;

    @Option(names = "--timers", description = "Reads the timers by name, in place of a table.")
    boolean readsTimers;

    @Option(names = "--backup", paramLabel = "FILE", description = "Reads a backup, in place of --at.")
    private Path backup;

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description = "Where a backup is unpacked; by default, the directory for temporary files.")
    private Path temporary;

    private long printed;

    /** Throws {@link IllegalArgumentException} if the arguments contradict each other. */
    abstract void checkArguments();

    abstract void read(StateSource source, Consumer<ShownRow> output) throws IOException;

    /** Ends the command after the last partition, and returns the exit code. */
    abstract int finish();

    long rowsMax() {
        return Long.MAX_VALUE;
    }

    /** Returns how many further rows should be printed. */
    final long wanted() {
        return isOutputClosed() ? 0 : rowsMax() - printed;
    }

    @Override
    int run() throws IOException, InterruptedException {
        checkArguments();
        require(!readsTimers || index == null, "timers have no --index");
        require(hasOneSource(backup != null), "name either a running group with --at, or a file with --backup");
        if (backup == null) {
            connectAndRead();
        } else {
            verifyAndRead();
        }
        return finish();
    }

    @Override
    void readRunning(Map<String, Admin> groups) throws IOException {
        for (String name : groups.keySet()) {
            try {
                if (wanted() > 0) {
                    read(StateSource.of(groups.get(name)), outputOf(name));
                }
            } catch (CompletionException e) {
                throw new IOException(name + ": " + ForeignText.reason(e.getCause()), e);
            }
        }
    }

    private void verifyAndRead() throws IOException {
        require(
                Files.isRegularFile(backup) || !Archive.isArchive(backup.toString()),
                backup
                        + " is an archive, not a backup; read its rows with LogReplay, or its commands with 'consenso log'");
        require(Files.isRegularFile(backup), backup + " is not a file; 'consenso backup' writes one");
        require(temporary == null || Files.isDirectory(temporary), "--temp-dir must name an existing directory");
        BackupFile.Content content = new BackupFile(backup).verify(this::selection);
        if (group != null && content.partitions().isEmpty()) {
            content.groups().getFirst().requireGroup(group);
        }
        try (var in = new PushbackInputStream(Files.newInputStream(backup), PartitionsBackup.MAGIC_BYTES)) {
            PartitionsBackup all = PartitionsBackup.tryRead(in).orElse(null);
            if (all == null) {
                readBackup(in, this::show);
            } else {
                all.forEach(in, selection(all), (number, _, part) -> readBackup(part, outputOf(all.group(number))));
            }
        } catch (IOError e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private BitSet selection(PartitionsBackup all) {
        List<String> names =
                IntStream.range(0, all.count()).mapToObj(all::group).toList();
        BitSet numbers = new BitSet();
        select(names, "the backup").forEach(name -> numbers.set(names.indexOf(name)));
        return numbers;
    }

    private Consumer<ShownRow> outputOf(String name) {
        return row -> show(name.equals(group) ? row : row.in(name));
    }

    private void readBackup(InputStream in, Consumer<ShownRow> output) throws IOException {
        if (wanted() > 0) {
            try (BackupState state = unpack(in)) {
                read(state, output);
            }
        }
    }

    private BackupState unpack(InputStream in) throws IOException {
        Progress progress = new Progress("unpacking " + backup);
        try (progress) {
            return new BackupState(in, temporary != null ? temporary : Path.of(System.getProperty("java.io.tmpdir")));
        }
    }

    private void show(ShownRow row) {
        print(String.join("  ", row.cells()), row.fields());
        printed++;
    }
}
