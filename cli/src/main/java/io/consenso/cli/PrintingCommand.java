// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that prints its result as text or as JSON. */
@NullUnmarked // picocli fills the fields
abstract class PrintingCommand implements Callable<Integer> {
    private static final Gson JSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Prints one line of JSON for each result.")
    boolean isJson;

    /** Prints the text or the data. Returns the exit code for success. */
    int print(String text, Object data) {
        spec.commandLine().getOut().println(isJson ? JSON.toJson(data) : text);
        return 0;
    }

    /** Returns whether nobody reads the output any more. */
    boolean isOutputClosed() {
        return spec.commandLine().getOut().checkError() || System.out.checkError();
    }

    /** Returns the rows with aligned columns. */
    static String table(List<List<String>> rows) {
        return rows.stream()
                .map(row -> IntStream.range(0, row.size())
                        .mapToObj(column -> padded(row.get(column), column, rows))
                        .collect(Collectors.joining("  "))
                        .stripTrailing())
                .collect(Collectors.joining("\n"));
    }

    private static String padded(String cell, int column, List<List<String>> rows) {
        return cell
                + " "
                        .repeat(rows.stream()
                                        .mapToInt(row -> row.get(column).length())
                                        .max()
                                        .orElse(0)
                                - cell.length());
    }
}
