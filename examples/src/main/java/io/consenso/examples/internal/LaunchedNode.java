// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import io.consenso.examples.LocalProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node that a {@link Launcher} runs. It can tell why it ended, and how to start it again. Thread-safe. */
public class LaunchedNode extends LocalProcess {
    private static final int SIGNALS = 128;

    private final String program;
    private final List<String> arguments;

    /** The last process whose end was expected or reported. */
    private @Nullable Process explained;

    /**
     * Creates a node that is not started yet.
     *
     * @param program the name of the example's script, with which its error messages begin
     * @param logs the directory of the log file
     * @param launcherArguments further arguments, which a user leaves out to start the node by hand
     */
    public LaunchedNode(
            String program, Class<?> main, String id, List<String> arguments, Path logs, String... launcherArguments) {
        super(
                id,
                command(
                        main,
                        Stream.concat(arguments.stream(), Stream.of(launcherArguments))
                                .toList()),
                logs.resolve(id + ".log"));
        this.program = program;
        this.arguments = List.copyOf(arguments);
    }

    private static List<String> command(Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>(java(main, arguments));
        // The scripts set this option, but java -jar does not. It comes first, so that an option of the user wins.
        command.add(1, "-XX:+ExitOnOutOfMemoryError");
        return command;
    }

    /** Returns the id, the process id and the log file. */
    public final String describe() {
        return "node " + id() + ", pid " + process().pid() + ", log in " + log();
    }

    /** Kills the process without a report. */
    public final synchronized void killOnPurpose() throws InterruptedException {
        explained = process();
        kill();
    }

    final synchronized boolean needsReport() {
        return !isRunning() && !process().equals(explained);
    }

    /** Returns why the process has ended and how to start it again, once for each end. */
    final synchronized Optional<String> takeReport() {
        if (!needsReport()) {
            return Optional.empty();
        }
        explained = process();
        return Optional.of("%s: %s%n    start it again: %s".formatted(program, ending(), restartCommand()));
    }

    private String restartCommand() {
        String jar = System.getProperty("java.class.path");
        // Only after java -jar does the command of the JVM begin with its class path.
        return System.getProperty("sun.java.command", "").startsWith(jar + " ")
                ? "java -jar " + commandLine(jar, arguments)
                : commandLine(System.getProperty("consenso.command", program), arguments);
    }

    /** Returns the command as a shell reads it. */
    static String commandLine(String script, List<String> arguments) {
        return Stream.concat(Stream.of(script), arguments.stream())
                .map(word -> word.matches("[\\w./:,=@+-]+") ? word : quoted(word))
                .collect(Collectors.joining(" "));
    }

    private static String quoted(String word) {
        return File.separatorChar == '\\' ? '"' + word + '"' : "'" + word.replace("'", "'\\''") + "'";
    }

    final String ending() {
        return "node " + id() + " " + ending(process().exitValue(), complaint()) + "; its log is " + log();
    }

    /**
     * Describes how a process ended. An exit code above 128 means a signal; then the last log line is not the reason.
     */
    static String ending(int exitCode, Optional<String> complaint) {
        if (exitCode > SIGNALS) {
            return "was killed by signal " + (exitCode - SIGNALS);
        }
        return "ended with exit code " + exitCode
                + complaint.map(line -> ": " + line).orElse("");
    }

    /** Returns the last line of the log if it is an error message of the command line. */
    private Optional<String> complaint() {
        String prefix = program + ": ";
        try {
            List<String> lines = logLines();
            String last = lines.isEmpty() ? "" : lines.getLast();
            return last.startsWith(prefix) ? Optional.of(last.substring(prefix.length())) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
