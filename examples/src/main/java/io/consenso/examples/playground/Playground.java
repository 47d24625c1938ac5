// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.ForeignText;
import io.consenso.cli.Arguments;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a coordination algorithm and prints each step, the number of messages, and a space-time diagram. For wrong
 * arguments it prints one line to standard error and exits with 2.
 */
@Command(
        name = "playground",
        description = "The coordination algorithms, step by step.",
        synopsisSubcommandLabel = "ALGORITHM",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Playground implements Runnable {
    @Option(names = "--list", description = "Lists all algorithms.")
    private boolean list;

    @CommandLine.Spec
    @SuppressWarnings("NullAway.Init") // picocli fills the fields
    private CommandLine.Model.CommandSpec spec;

    /** Runs the command line. */
    public static void main(String[] args) {
        System.exit(execute(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                args));
    }

    /** Runs the command and returns the exit code. */
    static int execute(PrintWriter out, PrintWriter err, String... args) {
        return Arguments.execute(commandLine(out, err), args);
    }

    /** Returns the picture of a simulated run. Throws {@link IllegalArgumentException} if the arguments are invalid. */
    public static String picture(String... args) {
        CommandLine line = commandLine(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        try {
            return ((AlgorithmCommand)
                            line.parseArgs(args).subcommand().commandSpec().userObject())
                    .picture();
        } catch (CommandLine.ParameterException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static CommandLine commandLine(PrintWriter out, PrintWriter err) {
        CommandLine line = new CommandLine(new Playground());
        Algorithm.ALL.forEach(algorithm -> line.addSubcommand(AlgorithmCommand.of(algorithm)));
        Arguments.configure(line, TimeUnit.MILLISECONDS).setOut(out).setErr(err);
        line.setParameterExceptionHandler((e, _) -> complain(err, complaint(e)));
        line.setExecutionExceptionHandler((e, _, _) -> {
            if (e instanceof IllegalArgumentException) {
                return complain(err, String.valueOf(e.getMessage()));
            } else if (e instanceof IOException || e instanceof UncheckedIOException) {
                err.println("playground: " + ForeignText.reason(e));
                return 1;
            }
            throw e;
        });
        return line;
    }

    private static String complaint(CommandLine.ParameterException e) {
        boolean isOfPlayground = e.getCommandLine().getCommand() instanceof Playground;
        if (isOfPlayground && e instanceof CommandLine.UnmatchedArgumentException unmatched) {
            String first = unmatched.getUnmatched().getFirst();
            if (!first.startsWith("-")) {
                return "no algorithm '" + first + "'; --list names them all";
            }
        }
        return e.getMessage()
                + (isOfPlayground
                        ? ""
                        : "; examples/playground " + e.getCommandLine().getCommandName() + " --help");
    }

    private static int complain(PrintWriter err, String why) {
        err.println("playground: " + ForeignText.line(why));
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    public void run() {
        if (!list) {
            throw new IllegalArgumentException("which algorithm? --list names them all");
        }
        PrintWriter out = spec.commandLine().getOut();
        spec.subcommands()
                .forEach((name, command) -> out.printf(
                        "%-24s%s%n",
                        name, command.getCommandSpec().usageMessage().description()[0]));
        out.flush();
    }

    /** Returns the names of all algorithms. */
    static List<String> names() {
        return Algorithm.ALL.stream().map(Algorithm::name).toList();
    }
}
