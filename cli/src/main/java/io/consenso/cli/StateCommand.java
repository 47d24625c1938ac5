// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ForeignText;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.cli.internal.state.BackupState;
import io.consenso.cli.internal.state.ShownRow;
import io.consenso.cli.internal.state.StateSource;
import io.consenso.client.Admin;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that reads the state of a group or of each partition, from running nodes or from a backup. */
@NullUnmarked // picocli fills the fields
abstract class StateCommand extends GroupCommand {
    @Spec
    CommandSpec command;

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

    /** A backup needs no address. */
    static final class OptionalAddress implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            OptionSpec at = command.findOption("--at");
            return command.remove(at).addOption(at.toBuilder().required(false).build());
        }
    }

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

    final boolean isGiven(String... options) {
        return Stream.of(options).anyMatch(command.commandLine().getParseResult()::hasMatchedOption);
    }

    static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkArguments();
        require(!readsTimers || index == null, "timers have no --index");
        require(
                backup == null ? command.findOption("--at").getValue() != null : !isGiven("--at"),
                "name either a running group with --at, or a file with --backup");
        try {
            return backup == null ? super.call() : runOnBackup(new BackupFile(backup));
        } catch (IOError e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    int run(Admin admin) throws IOException {
        read(StateSource.of(admin), this::show);
        return finish();
    }

    @Override
    int runOnAll(RemotePartitions partitions) throws IOException {
        for (int number = 0; number < partitions.count() && wanted() > 0; number++) {
            String group = partitions.group(number);
            try {
                read(StateSource.of(partitions.admin(number)), row -> show(row.in(group)));
            } catch (CompletionException e) {
                throw new IOException(group + ": " + ForeignText.reason(e.getCause()), e);
            }
        }
        return finish();
    }

    private int runOnBackup(BackupFile file) throws IOException {
        require(Files.isRegularFile(backup), backup + " is not a file; 'consenso backup' writes one");
        require(temporary == null || Files.isDirectory(temporary), "--temp-dir must name an existing directory");
        String group = command.findOption("--group").getValue();
        BackupFile.Content content = file.verify(all -> selection(all, group));
        if (group != null && content.partitions().isEmpty()) {
            content.groups().get(0).requireGroup(group);
        }
        try (var in = new PushbackInputStream(Files.newInputStream(backup), PartitionsBackup.MAGIC_BYTES)) {
            PartitionsBackup all = PartitionsBackup.tryRead(in).orElse(null);
            if (all == null) {
                readBackup(in, this::show);
            } else {
                boolean readsAll = group == null || group.equals(all.name());
                all.forEach(
                        in,
                        selection(all, group),
                        (number, header, part) ->
                                readBackup(part, row -> show(readsAll ? row.in(nameOf(all, number)) : row)));
            }
        }
        return finish();
    }

    private static BitSet selection(PartitionsBackup all, String group) {
        BitSet numbers = new BitSet();
        for (int number = 0; number < all.count(); number++) {
            numbers.set(number, group == null || group.equals(all.name()) || group.equals(nameOf(all, number)));
        }
        require(
                !numbers.isEmpty(),
                "the backup has the partitions " + nameOf(all, 0) + " to " + nameOf(all, all.count() - 1) + ", not '"
                        + group + "'");
        return numbers;
    }

    private static String nameOf(PartitionsBackup all, int number) {
        return new PartitionName(all.name(), number, all.count()).group();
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
