// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Asks all members for their state. */
@Command(name = "status", description = "Shows the role, the log positions and the health of each member.")
class StatusCommand extends GroupCommand {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final String READY = "ready";

    /** The numbers are null if the member does not answer. The divergences are those that it knows of any replica. */
    record Row(
            String id,
            String role,
            @Nullable Long epoch,
            @Nullable Long committed,
            @Nullable Long applied,
            @Nullable Long snapshot,
            String health,
            List<Divergences.Report> divergences) {
        static Row of(MemberStatus status, List<Divergences.Report> divergences) {
            return new Row(
                    status.id().value(),
                    status.role().name().toLowerCase(Locale.ROOT),
                    status.epoch(),
                    status.commitIndex(),
                    status.appliedIndex(),
                    status.snapshotIndex(),
                    status.health().problem().orElse(READY),
                    divergences);
        }

        static Row silent(PeerId id) {
            return new Row(id.value(), "unknown", null, null, null, null, "no answer", List.of());
        }

        List<String> cells() {
            return Stream.of(id, role, epoch, committed, applied, snapshot, health)
                    .map(value -> Objects.toString(value, "-"))
                    .toList();
        }
    }

    @Override
    int run(Admin admin) throws InterruptedException {
        List<Row> rows = ask(admin);
        print(text(rows), rows);
        if (rows.stream().noneMatch(row -> row.role().equals("leader"))) {
            return Consenso.FAILED;
        }
        return rows.stream().allMatch(row -> row.health().equals(READY)) ? 0 : Consenso.DEGRADED;
    }

    static List<Row> ask(Admin admin) {
        List<CompletableFuture<Row>> asked = admin.status().join().membership().members().keySet().stream()
                .map(id -> admin.status(id, ANSWER_TIMEOUT)
                        .thenCombine(Divergences.ask(admin, id), Row::of)
                        .exceptionally(failure -> Row.silent(id)))
                .toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    static List<String> text(List<Row> rows) {
        List<String> head = List.of("ID", "ROLE", "EPOCH", "COMMITTED", "APPLIED", "SNAPSHOT", "HEALTH");
        List<String> table = table(
                Stream.concat(Stream.of(head), rows.stream().map(Row::cells)).toList());
        List<Divergences.Report> reports = Divergences.merge(
                rows.stream().flatMap(row -> row.divergences().stream()).toList());
        return Stream.concat(table.stream(), reports.stream().map(Divergences.Report::sentence))
                .toList();
    }

    @Command(name = "watch", description = "Shows the status each second, until Ctrl-C.")
    static final class Watch extends StatusCommand {
        @Option(names = "--count", paramLabel = "N", description = "Ends after this number of views.")
        private long count = Long.MAX_VALUE;

        @Override
        int run(Admin admin) throws InterruptedException {
            for (long shown = 0; shown < count && !isOutputClosed(); shown++) {
                Thread.sleep(shown == 0 ? 0 : 1_000);
                try {
                    List<Row> rows = ask(admin);
                    clearScreen();
                    print(text(rows), rows);
                } catch (CompletionException e) {
                    clearScreen();
                    print("no member answers", List.of());
                }
            }
            return 0;
        }
    }
}
