// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PathText;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.cli.internal.log.GroupLog;
import io.consenso.cli.internal.log.LogLine;
import io.consenso.cli.internal.log.MergedLogs;
import io.consenso.cli.internal.log.Repetitions;
import io.consenso.client.Admin;
import io.consenso.runtime.internal.history.commandlog.CommandReader;
import io.consenso.runtime.internal.history.commandlog.LogNotices;
import io.consenso.runtime.internal.history.commandlog.LogSource;
import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import io.consenso.runtime.internal.history.commandlog.StoredHistory;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.ReadAheadStore;
import io.consenso.spi.ArchiveStore;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the applied commands. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "log",
        description = "Prints the commands of a running group, a stopped node or an archive.",
        modelTransformer = ReadingCommand.OptionalAddress.class)
final class LogCommand extends ReadingCommand {
    /** The memory for the entries of all archived partitions. */
    private static final long ARCHIVE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    private static final Duration GROUP_POLL = Duration.ofMillis(200);
    private static final Duration ARCHIVE_POLL = Duration.ofSeconds(1);

    @Parameters(arity = "0..1", paramLabel = "ARCHIVE", description = "The directory or the URL of an archive.")
    private String archive;

    @Option(names = "--data", paramLabel = "DIR", description = "The directory of a stopped node.")
    private Path data;

    @Option(
            names = "--since",
            paramLabel = "TIME|INDEX",
            description = "The first moment, such as 10m, '2027-01-31 14:05', 812 or latest.")
    private String sinceText = "0";

    @Option(names = "--until", paramLabel = "TIME|INDEX", description = "The last moment.")
    private String untilText = "latest";

    @Option(names = "--grep", paramLabel = "TEXT", description = "Prints only the commands that contain this text.")
    private String grep;

    @Option(names = "--all", description = "Also prints the entries for timers, versions and migrations.")
    private boolean includesAll;

    @Option(
            names = {"-f", "--follow"},
            description = "Waits for new commands.")
    private boolean follows;

    @Option(names = "--history", paramLabel = "ID", description = "The history in the archive, if there are several.")
    private String history;

    private Moment since;
    private Moment until;
    private boolean isIncomplete;

    /** Null unless the output marks the commands that may be retries. */
    private Repetitions repetitions;

    @Override
    int run() throws IOException, InterruptedException {
        since = Moment.parse(sinceText);
        until = Moment.parse(untilText);
        require(
                hasOneSource(archive != null || data != null) && (archive == null || data == null),
                "name either an archive, --data=DIR or --at=HOST:PORT");
        require(history == null || archive != null, "--history needs an archive");
        require(!follows || data == null, "--follow needs a running group or an archive");
        require(!follows || until.equals(Moment.LATEST), "use either --follow or --until");
        require(
                since.isIndex() ? since.index() <= until.index() : since.timeMillis() <= until.timeMillis(),
                "--since is later than --until");
        if (since.isTime() && since.timeMillis() > System.currentTimeMillis()) {
            warn("--since means " + since + ", which is in the future; give an earlier date, or an age such as 4h");
        }
        if (archive != null) {
            printArchived();
        } else if (data != null) {
            printStored();
        } else {
            connectAndRead();
        }
        return isIncomplete ? Consenso.FAILED : 0;
    }

    private void printArchived() throws IOException, InterruptedException {
        boolean isArchive = Archive.isArchive(archive);
        require(
                isArchive || !Files.notExists(PathText.parse(archive)),
                ForeignText.quoted(archive) + " does not exist");
        require(
                isArchive,
                ForeignText.quoted(archive) + " is not an archive; name the directory of a node with --data");
        try (ArchiveStore store = ArchiveStore.open(archive);
                ReadAheadStore reader = new ReadAheadStore(store)) {
            List<String> groups = select(new Archive(store).groups(), "the archive");
            // Partitions are read by turns, so each would discard what was fetched for the other.
            Archive content = new Archive(groups.size() == 1 ? reader : store);
            lack(groups, "the archive").ifPresent(new Notices(group)::incomplete);
            List<GroupLog> logs = new ArrayList<>();
            for (String name : groups) {
                LogSource source = LogSource.archived(
                        content, name, Optional.ofNullable(history), until, ARCHIVE_BYTES_MAX / groups.size());
                logs.add(log(name, source, Long.MAX_VALUE));
            }
            printAll(logs);
        }
    }

    private void printStored() throws IOException, InterruptedException {
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            List<GroupLog> logs = new ArrayList<>();
            List<String> groups = select(new StoredPartitions(storage).groups(), "the directory");
            lack(groups, "the directory").ifPresent(new Notices(group)::note);
            for (String name : groups) {
                StoredHistory stored = new StoredHistory(storage, name);
                logs.add(log(name, LogSource.stored(stored), stored.committedIndex()));
                // Only a state on disk has idempotency keys.
                if (since.isIndex()
                        && since.index() > 0
                        && storage.stateDirectory(name).filter(Files::exists).isPresent()) {
                    repetitions = repetitionsBefore(stored);
                }
            }
            printAll(logs);
        }
    }

    private Repetitions repetitionsBefore(StoredHistory stored) throws IOException {
        var earlier = new Repetitions();
        var reader = new CommandReader(
                LogSource.stored(stored), Moment.ofIndex(0), Moment.ofIndex(since.index() - 1), new LogNotices() {
                    @Override
                    public void note(String text) {}

                    @Override
                    public void incomplete(String text) {
                        new Notices(stored.group()).note("some retries may not be marked, because " + text);
                    }
                });
        reader.findEnd();
        for (LoggedCommand next = reader.next(); next != null; next = reader.next()) {
            earlier.add(next);
        }
        return earlier;
    }

    @Override
    void readRunning(Map<String, Admin> groups) throws IOException, InterruptedException {
        printAll(groups.keySet().stream()
                .map(name -> remote(name, groups.get(name)))
                .toList());
    }

    private GroupLog remote(String name, Admin admin) {
        LogSource source = LogSource.remote((topic, question) -> {
            try {
                return admin.inspect(topic, question).join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof ConsensusException cause ? cause : e;
            }
        });
        return log(name, source, Long.MAX_VALUE);
    }

    private GroupLog log(String name, LogSource source, long committedIndex) {
        return new GroupLog(
                name,
                new CommandReader(source, since, until, new Notices(name)).includingAll(includesAll),
                committedIndex);
    }

    private Optional<String> lack(List<String> selected, String place) {
        return PartitionName.parse(selected.getFirst())
                .filter(part -> part.set().equals(group) && selected.size() < part.count())
                .map(part -> place + " has only " + selected.size() + " of the " + part.count() + " partitions");
    }

    private void printAll(List<GroupLog> logs) throws IOException, InterruptedException {
        require(
                logs.size() == 1 || (!until.isIndex() && (!since.isIndex() || since.index() == 0)),
                "each partition has its own indexes; use a time, or name one partition, such as --group="
                        + logs.getFirst().group());
        MergedLogs merged = new MergedLogs(
                logs,
                (name, failure) ->
                        new Notices(name).incomplete(failure.getMessage() + (follows ? "; trying again" : "")));
        while (merged.forEachNew(this::printIfWanted) && follows && !isOutputClosed()) {
            Thread.sleep((archive != null ? ARCHIVE_POLL : GROUP_POLL).toMillis());
        }
    }

    /** Returns false if nobody reads the output any more. */
    private boolean printIfWanted(LogLine read) {
        LogLine line =
                repetitions == null ? read : new LogLine(read.log(), read.command(), repetitions.add(read.command()));
        if (grep != null && !line.contains(grep)) {
            return true;
        }
        print(isJson ? "" : line.text(!line.log().group().equals(group)), isJson ? line.json() : Map.of());
        if (!isJson) {
            line.remark().ifPresent(new Notices(line.log().group())::note);
        }
        return !isOutputClosed();
    }

    private final class Notices implements LogNotices {
        private final String name;

        Notices(String name) {
            this.name = name;
        }

        @Override
        public void note(String text) {
            command.commandLine().getErr().println(ForeignText.line(name + ": " + text));
        }

        @Override
        public void incomplete(String text) {
            isIncomplete = true;
            note(text);
        }
    }
}
