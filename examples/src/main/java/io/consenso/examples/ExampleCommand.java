// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.ForeignText;
import io.consenso.cli.Arguments;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** The command line of an example. After an error it prints one line. It exits with 2 for wrong options, else with 1. */
public final class ExampleCommand {
    private static final int MESSAGE_LENGTH_MAX = 4_000;

    private ExampleCommand() {}

    /** Returns the command line for a command of picocli. A duration without a unit is in seconds. */
    public static CommandLine of(Object command) {
        return of(command, TimeUnit.SECONDS);
    }

    /** Returns the command line for a command of picocli, with the unit of a duration that is written without one. */
    public static CommandLine of(Object command, TimeUnit unit) {
        return Arguments.configure(new CommandLine(command), unit)
                .setParameterExceptionHandler((e, arguments) -> complain(e.getCommandLine(), e, 2))
                .setExecutionExceptionHandler((e, line, parsed) -> {
                    Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
                    return complain(line, cause, cause instanceof IllegalArgumentException ? 2 : 1);
                });
    }

    private static int complain(CommandLine line, Throwable problem, int exitCode) {
        String text = ForeignText.line(describe(problem), MESSAGE_LENGTH_MAX);
        line.getErr().println(line.getCommandSpec().root().name() + ": " + text);
        return exitCode;
    }

    /** Returns the message, with the reason if it contains only the path of a file. */
    private static String describe(Throwable e) {
        if (!(e instanceof FileSystemException failure)) {
            return Objects.requireNonNullElseGet(e.getMessage(), e::toString);
        }
        String reason = failure.getReason();
        if (failure instanceof AccessDeniedException) {
            reason = "permission denied";
        } else if (failure instanceof NoSuchFileException) {
            reason = "no such file or directory";
        } else if (failure instanceof FileAlreadyExistsException) {
            reason = "exists and is not a directory";
        }
        return "cannot use " + failure.getFile() + ": " + (reason == null ? failure.toString() : reason);
    }
}
