// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.WaitingTimer;
import io.consenso.cli.internal.state.KeyText;
import io.consenso.cli.internal.state.ShownRow;
import io.consenso.cli.internal.state.StateSource;
import io.consenso.cli.internal.state.TableScan;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a range of rows or timers, or lists the tables. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "scan",
        description = "Prints rows or timers in the order of their keys, from a running group or a backup.",
        modelTransformer = ReadingCommand.OptionalAddress.class)
final class ScanCommand extends StateCommand {
    @Parameters(arity = "0..1", paramLabel = "TABLE", description = "Without it, lists the tables and indexes.")
    private String table;

    @Option(
            names = "--prefix",
            paramLabel = "KEY",
            description = "Only keys that begin so. Commas separate the fields.")
    private String prefix = "";

    @Option(names = "--from", paramLabel = "KEY", description = "Only this key and higher ones.")
    private String from;

    @Option(names = "--until", paramLabel = "KEY", description = "Only keys below this one.")
    private String until;

    @Option(names = "--descending", description = "Begins with the highest key.")
    private boolean isDescending;

    @Option(names = "--limit", paramLabel = "N", description = "Prints at most so many rows; by default, all.")
    private long limit = Long.MAX_VALUE;

    /** Partitions have the same tables, except during an upgrade. */
    private final Set<ShownRow> tables = new LinkedHashSet<>();

    @Override
    void checkArguments() {
        require(limit > 0, "--limit must be at least 1");
        require(!readsTimers || table == null, "name either a table or --timers");
        require(
                table != null || !isGiven("--index", "--from", "--until", "--descending"),
                "--index, --from, --until and --descending need a table");
        require(
                table != null || readsTimers || !isGiven("--prefix", "--limit"),
                "--prefix and --limit need a table or --timers");
    }

    @Override
    long rowsMax() {
        return limit;
    }

    @Override
    void read(StateSource source, Consumer<ShownRow> output) throws IOException {
        if (readsTimers) {
            readTimers(source, output);
        } else if (table == null) {
            tables.addAll(TableScan.list(source));
        } else {
            TableScan scan = new TableScan(source, table, index);
            KeyRange range = scan.range(prefix, from, until);
            scan.read(isDescending ? range.descending() : range, this::wanted, output);
        }
    }

    private void readTimers(StateSource source, Consumer<ShownRow> output) throws IOException {
        String start = KeyText.TEXT.parse(prefix).toUtf8();
        for (String after = null; wanted() > 0; ) {
            List<WaitingTimer> page = source.timers(start, after);
            if (page.isEmpty()) {
                return;
            }
            page.stream().limit(wanted()).map(ShownRow::of).forEach(output);
            after = page.getLast().name();
        }
    }

    @Override
    int finish() {
        if (readsTimers || table != null) {
            return 0;
        }
        List<List<String>> cells = new ArrayList<>(List.of(List.of("TABLE", "INDEX", "KEY", "VALUE")));
        tables.forEach(row -> cells.add(row.cells()));
        return print(table(cells), tables.stream().map(ShownRow::fields).toList());
    }
}
