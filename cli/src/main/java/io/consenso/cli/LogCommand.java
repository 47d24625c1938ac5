// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.cli.internal.Target;
import io.consenso.cli.internal.log.GroupLog;
import io.consenso.cli.internal.log.LogLine;
import io.consenso.cli.internal.log.MergedLogs;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.internal.commandlog.CommandReader;
import io.consenso.runtime.internal.commandlog.LogNotices;
import io.consenso.runtime.internal.commandlog.LogSource;
import io.consenso.runtime.internal.commandlog.StoredHistory;
import io.consenso.runtime.internal.history.Archive;
import io.consenso.runtime.internal.history.ArchivedHistory;
import io.consenso.runtime.internal.history.Moment;
import io.consenso.spi.ArchiveStore;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the applied commands. */
@NullUnmarked // picocli fills the fields
@Command(name = "log", description = "Prints the commands of a running group, a stopped node or an archive.")
final class LogCommand extends PrintingCommand {
    /** The memory for the entries of all archived partitions. */
    private static final long ARCHIVE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    private static final Duration GROUP_POLL = Duration.ofMillis(200);
    private static final Duration ARCHIVE_POLL = Duration.ofSeconds(1);

    @Spec
    private CommandSpec command;

    @Parameters(arity = "0..1", paramLabel = "ARCHIVE", description = "The directory or the URL of an archive.")
    private String archive;

    @Option(names = "--data", paramLabel = "DIR", description = "The directory of a stopped node.")
    private Path data;

    @Option(
            names = "--at",
            paramLabel = "HOST:PORT",
            description = "Where any member listens for its peers; commas separate several.")
    private List<String> addresses;

    @Option(
            names = "--timeout",
            defaultValue = "10",
            paramLabel = "TIME",
            description = "How long to wait for a member, in seconds or as in 500ms; 10 by default.")
    private Duration timeout;

    @Mixin
    private NetworkOptions network;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The name of the group or of the partitions, if there are several.")
    private String group;

    @Option(
            names = "--since",
            paramLabel = "TIME|INDEX",
            description = "The first moment, such as 10m, '2027-01-31 14:05', 812 or latest.")
    private String sinceText = "0";

    @Option(names = "--until", paramLabel = "TIME|INDEX", description = "The last moment.")
    private String untilText = "latest";

    @Option(names = "--grep", paramLabel = "TEXT", description = "Prints only the commands that contain this text.")
    private String grep;

    @Option(
            names = {"-f", "--follow"},
            description = "Waits for new commands.")
    private boolean follows;

    @Option(names = "--history", paramLabel = "ID", description = "The history in the archive, if there are several.")
    private String history;

    private Moment since;
    private Moment until;
    private boolean isIncomplete;

    @Override
    public Integer call() throws IOException, InterruptedException {
        since = Moment.parse(sinceText);
        until = Moment.parse(untilText);
        // An archive or a directory takes precedence over CONSENSO_AT.
        boolean namesAddress = command.commandLine().getParseResult().hasMatchedOption("--at");
        int sources = (archive != null ? 1 : 0) + (data != null ? 1 : 0) + (namesAddress ? 1 : 0);
        refuseIf(
                sources > 1 || (sources == 0 && addresses == null),
                "name either an archive, --data=DIR or --at=HOST:PORT");
        refuseIf(grep != null && grep.indexOf(0xFFFD) >= 0, "this locale cannot read --grep; set LC_ALL=C.UTF-8");
        refuseIf(history != null && archive == null, "--history needs an archive");
        refuseIf(follows && data != null, "--follow needs a running group or an archive");
        refuseIf(follows && !until.equals(Moment.LATEST), "use either --follow or --until");
        refuseIf(
                since.isIndex() ? since.index() > until.index() : since.timeMillis() > until.timeMillis(),
                "--since is later than --until");
        if (archive != null) {
            printArchived();
        } else if (data != null) {
            printStored();
        } else {
            printRemote();
        }
        return isIncomplete ? Consenso.FAILED : 0;
    }

    private static void refuseIf(boolean isWrong, String message) {
        if (isWrong) {
            throw new IllegalArgumentException(message);
        }
    }

    private void printArchived() throws IOException, InterruptedException {
        refuseIf(
                !Archive.isArchive(archive),
                ForeignText.quoted(archive) + " is not an archive; name the directory of a node with --data");
        try (ArchiveStore store = ArchiveStore.open(archive)) {
            Archive content = new Archive(store);
            List<String> groups = select(content.groups(), "the archive");
            List<GroupLog> logs = new ArrayList<>();
            for (String name : groups) {
                ArchivedHistory chosen = content.history(name, Optional.ofNullable(history), until);
                List<String> others = content.histories(name).stream()
                        .map(ArchivedHistory::identity)
                        .filter(other -> !other.equals(chosen.identity()))
                        .map(GroupIdentity::toString)
                        .toList();
                if (history == null && !others.isEmpty()) {
                    new Notices(name)
                            .note("this is history " + chosen.identity() + "; --history selects another: "
                                    + String.join(", ", others));
                }
                logs.add(log(name, LogSource.archived(chosen, ARCHIVE_BYTES_MAX / groups.size()), Long.MAX_VALUE));
            }
            printAll(logs);
        }
    }

    private void printStored() throws IOException, InterruptedException {
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            List<GroupLog> logs = new ArrayList<>();
            for (String name : select(new StoredPartitions(storage).groups(), "the directory")) {
                StoredHistory stored = new StoredHistory(storage, name);
                logs.add(log(name, LogSource.stored(stored), stored.committedIndex()));
            }
            printAll(logs);
        }
    }

    private void printRemote() throws IOException, InterruptedException {
        ClientOptions options = ClientOptions.defaults().withRequestTimeout(timeout);
        try (NettyTransport transport = network.bind(NettyOptions.client(addresses))) {
            String name = group != null
                    ? group
                    : onlyName(Client.groups(transport, options).join());
            try (Target target = Target.find(transport, name, options)) {
                printAll(target.partitions()
                        .map(all -> IntStream.range(0, all.count())
                                .mapToObj(number -> remote(all.group(number), all.admin(number)))
                                .toList())
                        .orElseGet(() -> List.of(remote(name, target.admin()))));
            }
        }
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
        return new GroupLog(name, new CommandReader(source, since, until, new Notices(name)), committedIndex);
    }

    /** Returns the named group, or the named partitions without their directory. */
    private List<String> select(List<String> groups, String place) {
        String name = group != null ? group : onlyName(groups);
        if (groups.contains(name)) {
            return List.of(name);
        }
        List<PartitionName> parts = groups.stream()
                .flatMap(each -> PartitionName.parse(each).stream())
                .filter(part -> part.set().equals(name) && !part.isDirectory())
                .toList();
        refuseIf(parts.isEmpty(), place + " has no group " + ForeignText.quoted(name) + ", but " + groups);
        if (parts.size() < parts.get(0).count()) {
            new Notices(name)
                    .note(place + " has only " + parts.size() + " of the "
                            + parts.get(0).count() + " partitions");
        }
        return parts.stream().map(PartitionName::group).toList();
    }

    private static String onlyName(Collection<String> groups) {
        List<String> names = groups.stream()
                .map(each -> PartitionName.setOf(each).orElse(each))
                .distinct()
                .toList();
        refuseIf(names.size() != 1, "Missing required option: '--group=NAME'; the groups are " + names);
        return names.get(0);
    }

    private void printAll(List<GroupLog> logs) throws IOException, InterruptedException {
        refuseIf(
                logs.size() > 1 && (until.isIndex() || (since.isIndex() && since.index() > 0)),
                "each partition has its own indexes; use a time, or name one partition, such as --group="
                        + logs.get(0).group());
        MergedLogs merged = new MergedLogs(
                logs,
                (name, failure) ->
                        new Notices(name).incomplete(failure.getMessage() + (follows ? "; trying again" : "")));
        while (merged.forEachNew(line -> printIfWanted(line, logs.size() > 1)) && follows && !isOutputClosed()) {
            Thread.sleep((archive != null ? ARCHIVE_POLL : GROUP_POLL).toMillis());
        }
    }

    /** Returns false if nobody reads the output any more. */
    private boolean printIfWanted(LogLine line, boolean namesGroup) {
        if (grep != null && !line.contains(grep)) {
            return true;
        }
        print(isJson ? "" : line.text(namesGroup), isJson ? line.json() : Map.of());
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
