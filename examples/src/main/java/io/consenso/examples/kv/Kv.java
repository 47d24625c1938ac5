// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.cli.Arguments;
import io.consenso.examples.ExampleCommand;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The command line of the key-value store. After an error it prints one line. It exits with 2 for wrong options, else
 * with 1.
 */
@Command(
        name = "kv",
        description = "A replicated key-value store that speaks the Redis protocol.",
        mixinStandardHelpOptions = true,
        subcommands = {UpCommand.class, NodeCommand.class, LoadCommand.class, CommandLine.HelpCommand.class})
public final class Kv {
    static final int BAD_USAGE = 2;

    private Kv() {}

    /** Runs the command line. */
    public static void main(String[] args) {
        System.exit(execute(args));
    }

    /** Runs the command and returns the exit code. */
    static int execute(String... args) {
        CommandLine line = ExampleCommand.of(new Kv(), TimeUnit.MILLISECONDS);
        var inOneLine = line.getExecutionExceptionHandler();
        line.setExecutionExceptionHandler((e, command, parsed) -> {
            if (e instanceof IllegalArgumentException || e instanceof IOException) {
                return inOneLine.handleExecutionException(e, command, parsed);
            }
            // The commands turn what they expect into these two, so this is a bug. It gets its stack trace.
            throw e;
        });
        if (args.length == 0) {
            line.usage(System.err);
            return BAD_USAGE;
        }
        return Arguments.execute(line, args);
    }
}
