// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line. After an error it prints one line. */
@Command(
        name = "consenso",
        description = "Inspects and changes a Consenso group. The offline commands need a stopped node.",
        subcommands = {
            SecretCommand.class,
            StatusCommand.class,
            StatusCommand.Watch.class,
            CheckCommand.class,
            GetCommand.class,
            ScanCommand.class,
            LogCommand.class,
            GroupCommand.Members.class,
            GroupCommand.Identity.class,
            GroupCommand.Add.class,
            GroupCommand.Promote.class,
            GroupCommand.Remove.class,
            GroupCommand.ReplaceDisk.class,
            GroupCommand.Transfer.class,
            RaiseVersionCommand.class,
            MovesCommand.Pause.class,
            MovesCommand.Resume.class,
            EventCommand.Show.class,
            EventCommand.Skip.class,
            GroupCommand.RemoveConsumer.class,
            GroupCommand.Snapshot.class,
            EraseCommand.class,
            GroupCommand.TakeBackup.class,
            VerifyBackupCommand.class,
            RestoreCommand.class,
            DirectoryCommand.Verify.class,
            DirectoryCommand.Dump.class,
            RepairCommand.class,
            RecoverCommand.class,
            TakeOverCommand.class,
            RemoveGroupCommand.class,
            AutoComplete.GenerateCompletion.class
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed or refused; status: no leader",
            "2:wrong options",
            "3:the change may still take effect",
            "4:status: there is a leader, but a member is not ready or a copy is missing; check: a member was not checked",
            "5:check: a member differs",
            "6:get: a key was not found"
        },
        footer =
                "%nThe variables CONSENSO_AT, CONSENSO_GROUP, CONSENSO_CLUSTER,%nCONSENSO_SECRET_FILE, CONSENSO_TLS, CONSENSO_INSECURE and CONSENSO_TIMEOUT%nreplace the options with these names.")
public final class Consenso {
    static final int FAILED = 1;
    static final int USAGE = 2;
    static final int UNKNOWN = 3;
    static final int DEGRADED = 4;
    static final int DIFFERENT = 5;
    static final int NOT_FOUND = 6;

    private static final int MESSAGE_LENGTH_MAX = 4_000;

    private Consenso() {}

    /** Runs the command and exits. */
    public static void main(String[] args) {
        // A logback.xml in this jar would compete with that of a program that calls execute.
        System.getProperties().putIfAbsent("logback.configurationFile", "logback-consenso.xml");
        System.exit(Arguments.execute(commandLine(System.getenv()), args.length == 0 ? new String[] {"--help"} : args));
    }

    /**
     * Runs a command for another program and returns the exit code. Environment variables do not stand in for its options,
     * except for those that every transport reads: {@code CONSENSO_SECRET_FILE} and {@code CONSENSO_INSECURE}.
     *
     * @param program the name at the beginning of an error message
     * @param args the command and its options, such as {@code verify} and {@code --data=/var/lib/kv}
     */
    public static int execute(String program, List<String> args) {
        return Arguments.execute(commandLine(Map.of()).setCommandName(program), args.toArray(String[]::new));
    }

    static CommandLine commandLine(Map<String, String> environment) {
        CommandLine line = new CommandLine(new Consenso());
        if (Charset.defaultCharset().equals(StandardCharsets.US_ASCII)) {
            // Many containers have no locale. Commands and rows would lose their other characters.
            line.setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
        }
        addHelp(line);
        Arguments.addVersion(line.getCommandSpec());

        Arguments.configure(line, TimeUnit.SECONDS);
        // This command of picocli takes no values, and its help consists of variables.
        line.getSubcommands().values().stream()
                .filter(command -> command.getCommand() instanceof AutoComplete.GenerateCompletion)
                .forEach(command -> command.setInterpolateVariables(true));
        EnvironmentDefaults variables = new EnvironmentDefaults(environment);
        return line.setDefaultValueProvider(variables)
                .setExecutionStrategy(parsed -> {
                    parsed.asCommandLineList().forEach(variables::warnOfMisspelt);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler((e, _) -> report(variables.naming(e), e.getCommandLine()))
                .setExecutionExceptionHandler((e, command, _) -> report(e, command));
    }

    private static void addHelp(CommandLine command) {
        if (command.getCommandSpec().findOption("--help") == null) {
            command.getCommandSpec().addOption(Arguments.helpOption());
        }
        command.getSubcommands().values().forEach(Consenso::addHelp);
    }

    private static int report(Throwable failure, CommandLine command) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return report(failure.getCause(), command);
        }
        String message = failure instanceof FileSystemException || failure.getMessage() == null
                ? failure.toString()
                : failure.getMessage();
        String program = command.getCommandSpec().root().name();
        command.getErr().println(program + ": " + ForeignText.line(message, MESSAGE_LENGTH_MAX));
        if (failure instanceof ConsensusException.OutcomeUnknown) {
            return UNKNOWN;
        }
        return failure instanceof IllegalArgumentException || failure instanceof CommandLine.ParameterException
                ? USAGE
                : FAILED;
    }
}
