// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.ForeignText;
import io.consenso.cli.Arguments;
import java.nio.file.FileSystemException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** The command line of an example. After an error it prints one line. It exits with 2 for wrong options, else with 1. */
public final class ExampleCommand {
    private static final int MESSAGE_LENGTH_MAX = 4_000;

    private ExampleCommand() {}

    /** Returns the command line for a command of picocli. A duration without a unit is in seconds. */
    public static CommandLine of(Object command) {
        return Arguments.configure(new CommandLine(command), TimeUnit.SECONDS)
                .setParameterExceptionHandler((e, arguments) -> complain(e.getCommandLine(), e, 2))
                .setExecutionExceptionHandler((e, line, parsed) -> {
                    Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
                    return complain(line, cause, cause instanceof IllegalArgumentException ? 2 : 1);
                });
    }

    private static int complain(CommandLine line, Throwable problem, int exitCode) {
        // The message of a FileSystemException may be only a path.
        String text = problem.getMessage() == null || problem instanceof FileSystemException
                ? problem.toString()
                : problem.getMessage();
        line.getErr().println(line.getCommandSpec().root().name() + ": " + ForeignText.line(text, MESSAGE_LENGTH_MAX));
        return exitCode;
    }
}
