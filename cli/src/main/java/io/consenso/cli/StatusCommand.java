// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.cli.internal.Target;
import io.consenso.client.Client;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Asks the members of one group, of all partitions of a name, or of all groups of a node, for their state. */
@Command(name = "status", description = "Shows the role, the log positions and the health of each member.")
class StatusCommand extends RemoteCommand {
    /** A silent member delays its group by two seconds, so this many are asked at a time. */
    private static final int CLIENTS_MAX = 256;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The name of the group or of the partitions; all groups of the node by default.")
    private @Nullable String group;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Also shows which partition Partitions.of(key) calls for this key.")
    private @Nullable String key;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Transport transport = connect()) {
            return run(transport);
        }
    }

    int run(Transport transport) throws InterruptedException {
        List<StatusReport> groups = ask(transport);
        show(groups);
        List<Integer> codes = groups.stream().map(StatusReport::exitCode).toList();
        return codes.contains(Consenso.FAILED)
                ? Consenso.FAILED
                : codes.contains(Consenso.DEGRADED) ? Consenso.DEGRADED : 0;
    }

    List<StatusReport> ask(Transport transport) {
        List<StatusReport> reports = askGroups(transport);
        String wanted = key;
        if (wanted == null) {
            return reports;
        } else if (reports.stream().noneMatch(PartitionsStatus.class::isInstance)) {
            throw new IllegalArgumentException("--key needs partitions; give the name of all of them as --group");
        }
        return reports.stream()
                .map(report -> report instanceof PartitionsStatus all ? all.withKey(wanted) : report)
                .toList();
    }

    private List<StatusReport> askGroups(Transport transport) {
        if (group != null) {
            try (Target target = Target.find(transport, group, clientOptions())) {
                return List.of(
                        target.partitions().isPresent()
                                ? PartitionsStatus.ask(target.partitions().orElseThrow())
                                : GroupStatus.ask(group, target.admin()).join());
            }
        }
        List<String> names =
                new ArrayList<>(Client.groups(transport, clientOptions()).join());
        List<StatusReport> reports = new ArrayList<>();
        for (String set : setsAmong(names)) {
            try (RemotePartitions partitions = RemotePartitions.open(transport, set, clientOptions(), true)) {
                if (partitions.exist(Target.ANSWER_DELAY_MAX)) {
                    reports.add(PartitionsStatus.ask(partitions));
                    names.removeIf(name -> PartitionName.setOf(name).equals(Optional.of(set)));
                }
            }
        }
        for (int from = 0; from < names.size(); from += CLIENTS_MAX) {
            reports.addAll(askTogether(transport, names.subList(from, Math.min(names.size(), from + CLIENTS_MAX))));
        }
        return Collections.unmodifiableList(reports);
    }

    private static List<String> setsAmong(List<String> groups) {
        return groups.stream()
                .flatMap(name -> PartitionName.setOf(name).stream())
                .distinct()
                .toList();
    }

    private List<GroupStatus> askTogether(Transport transport, List<String> names) {
        List<Client> clients = new ArrayList<>();
        List<CompletableFuture<GroupStatus>> asked = new ArrayList<>();
        try {
            for (String name : names) {
                Client client = Client.open(transport, name, clientOptions());
                clients.add(client);
                asked.add(GroupStatus.ask(name, client.admin()).exceptionally(_ -> new GroupStatus(name, List.of())));
            }
            return asked.stream().map(CompletableFuture::join).toList();
        } finally {
            clients.forEach(Client::close);
        }
    }

    void show(List<StatusReport> reports) {
        if (group != null) {
            StatusReport only = reports.getFirst();
            print(only.lines(), only instanceof GroupStatus one ? one.members() : only);
            return;
        }
        List<String> lines = new ArrayList<>();
        for (StatusReport report : reports) {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.add(report.title());
            lines.addAll(report.lines());
        }
        print(lines, reports);
    }

    @Command(name = "watch", description = "Shows the status each second, until Ctrl-C.")
    static final class Watch extends StatusCommand {
        @Option(names = "--count", paramLabel = "N", description = "Ends after this number of views.")
        private long count = Long.MAX_VALUE;

        @Override
        int run(Transport transport) throws InterruptedException {
            for (long shown = 0; shown < count && !isOutputClosed(); shown++) {
                Thread.sleep(shown == 0 ? 0 : 1_000);
                try {
                    List<StatusReport> groups = ask(transport);
                    clearScreen();
                    show(groups);
                } catch (CompletionException | IllegalStateException _) {
                    clearScreen();
                    print(GroupStatus.NO_ANSWER, List.of());
                }
            }
            return 0;
        }
    }
}
