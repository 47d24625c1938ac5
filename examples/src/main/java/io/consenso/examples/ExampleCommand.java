// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.ForeignText;
import io.consenso.cli.Arguments;
import io.consenso.internal.advice.MissingUnit;
import java.io.File;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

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
                .setParameterExceptionHandler((e, _) -> complain(e.getCommandLine(), e, 2))
                .setExecutionExceptionHandler((e, line, _) -> {
                    Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
                    return complain(line, cause, cause instanceof IllegalArgumentException ? 2 : 1);
                });
    }

    /**
     * Checks the sizes of a command, and the named flags with times, for a number that probably lacks its unit. A directory
     * that has run may rely on such a number, so it only gets a warning.
     *
     * @param data the directory of a node, or the parent of several
     * @param inMillis the flags that read a plain number as milliseconds
     * @throws IllegalArgumentException if there is such a number, and the directory is new
     */
    public static void checkUnits(CommandSpec command, Path data, String... inMillis) {
        for (OptionSpec flag : command.options()) {
            missingUnit(flag, List.of(inMillis))
                    .map(doubt -> flag.longestName() + ": " + doubt)
                    .ifPresent(doubt -> {
                        if (!hasRun(data.toFile())) {
                            throw new IllegalArgumentException(doubt);
                        }
                        command.commandLine().getErr().println("warning: " + doubt);
                    });
        }
    }

    private static Optional<String> missingUnit(OptionSpec flag, List<String> inMillis) {
        List<String> given = flag.originalStringValues();
        // A variable provides the default of its flag.
        String text = given.isEmpty() ? Objects.toString(flag.defaultValueString(), "") : given.getLast();
        String setting = flag.longestName().replaceFirst("^--", "");
        if (Stream.of(flag.converters()).anyMatch(Arguments.Size.class::isInstance)) {
            return MissingUnit.ofSize(setting, text);
        }
        return inMillis.contains(flag.longestName()) ? MissingUnit.ofTime(setting, text) : Optional.empty();
    }

    private static boolean hasRun(File data) {
        return Stream.concat(
                        Stream.of(data), Stream.ofNullable(data.listFiles()).flatMap(Arrays::stream))
                .anyMatch(directory -> new File(directory, "STORAGE").isFile());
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
        String reason = switch (failure) {
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "no such file or directory";
            case FileAlreadyExistsException _ -> "exists and is not a directory";
            default -> failure.getReason();
        };
        return "cannot use " + failure.getFile() + ": " + (reason == null ? failure.toString() : reason);
    }
}
