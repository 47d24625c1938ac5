// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.consenso.ForeignText;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that prints its result as text or as JSON. */
@NullUnmarked // picocli fills the fields
abstract class PrintingCommand implements Callable<Integer> {
    private static final String CLEAR_SCREEN = "\033[H\033[J";
    private static final Gson JSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Prints one line of JSON for each result.")
    boolean isJson;

    /** Prints the line or the data. Returns the exit code for success. */
    int print(String line, Object data) {
        return print(List.of(line), data);
    }

    /** Prints the lines or the data. Neither can control the terminal, and a line stays one line. */
    int print(List<String> lines, Object data) {
        // The escapes are also those of JSON, which needs only some of them.
        for (String line : isJson ? List.of(JSON.toJson(data)) : lines) {
            spec.commandLine().getOut().println(ForeignText.line(line, Integer.MAX_VALUE));
        }
        return 0;
    }

    /** Prints a line on standard error. */
    void warn(String text) {
        spec.commandLine().getErr().println(spec.root().name() + ": " + ForeignText.line(text));
    }

    /** Clears the screen, if text goes to a terminal. */
    void clearScreen() {
        if (!isJson && Ansi.AUTO.enabled()) {
            spec.commandLine().getOut().print(CLEAR_SCREEN);
        }
    }

    /** Returns whether nobody reads the output any more. */
    boolean isOutputClosed() {
        return spec.commandLine().getOut().checkError() || System.out.checkError();
    }

    /** Returns the rows with aligned columns. */
    static List<String> table(List<List<String>> cells) {
        List<List<String>> rows = cells.stream()
                .map(row -> row.stream().map(ForeignText::line).toList())
                .toList();
        return rows.stream()
                .map(row -> IntStream.range(0, row.size())
                        .mapToObj(column -> padded(row.get(column), column, rows))
                        .collect(Collectors.joining("  "))
                        .stripTrailing())
                .toList();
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
