// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ForeignText;
import io.consenso.cli.internal.state.KeyText;
import io.consenso.cli.internal.state.ShownRow;
import io.consenso.cli.internal.state.StateSource;
import io.consenso.cli.internal.state.TableScan;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints rows by their keys. It asks all partitions, because only the application knows how it divides its rows. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "get",
        description = "Prints the rows or timers with these keys, from a running group or a backup.",
        modelTransformer = ReadingCommand.OptionalAddress.class)
final class GetCommand extends StateCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "TABLE KEY...",
            hideParamSyntax = true,
            description = "A table and keys, in which commas separate the fields. With --timers, only names.")
    private List<String> words;

    private final Set<String> found = new HashSet<>();
    private boolean hasOpaqueKeys;

    private List<String> keys() {
        return words.stream().skip(readsTimers ? 0 : 1).distinct().toList();
    }

    @Override
    void checkArguments() {
        require(!keys().isEmpty(), "name a table and at least one key; 'scan' lists the tables and their rows");
    }

    @Override
    void read(StateSource source, Consumer<ShownRow> output) throws IOException {
        TableScan scan = readsTimers ? null : new TableScan(source, words.getFirst(), index);
        hasOpaqueKeys |= scan != null && scan.hasOpaqueKeys();
        for (String key : keys()) {
            Consumer<ShownRow> target = output.andThen(_ -> found.add(key));
            if (readsTimers) {
                String name = KeyText.TEXT.parse(key).toUtf8();
                source.timers(name, null).stream()
                        .filter(timer -> timer.name().equals(name))
                        .map(ShownRow::of)
                        .forEach(target);
            } else {
                scan.read(scan.only(key), this::wanted, target);
            }
        }
    }

    @Override
    int finish() {
        List<String> missing =
                keys().stream().filter(key -> !found.contains(key)).toList();
        if (missing.isEmpty() || isOutputClosed()) {
            return 0;
        }
        String problem = readsTimers ? ": no timer has the name " : ": no row has the key ";
        String hint = hasOpaqueKeys ? "; a codec has encoded these keys, so write them as 'scan' prints them" : "";
        missing.forEach(key -> command.commandLine()
                .getErr()
                .println(command.root().name() + problem + ForeignText.quoted(key) + hint));
        return Consenso.NOT_FOUND;
    }
}
