// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import io.consenso.cli.Arguments;
import io.consenso.examples.ExampleCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of the ledger. After an error it prints one line. It exits with 2 for wrong options, else with 1. */
@Command(
        name = "ledger",
        description = "Accounts in RocksDB, replicated on three nodes.",
        mixinStandardHelpOptions = true,
        subcommands = {
            UpCommand.class,
            AccountCommand.Open.class,
            AccountCommand.Transfer.class,
            AccountCommand.Standing.class,
            AccountCommand.Cancel.class,
            AccountCommand.Statement.class,
            AccountCommand.Total.class,
            AccountCommand.Feed.class,
            NodeCommand.class,
            CommandLine.HelpCommand.class
        })
public final class LedgerCommand {
    /** The name of the group. */
    public static final String GROUP = "ledger";

    private LedgerCommand() {}

    /** Runs the command line. */
    public static void main(String[] args) {
        if (args.length == 0 || !args[0].equals("node")) {
            // Only a node logs more than warnings.
            System.getProperties().putIfAbsent("logback.configurationFile", "logback-ledger.xml");
        }
        System.exit(Arguments.execute(commandLine(), args.length == 0 ? new String[] {"help"} : args));
    }

    static CommandLine commandLine() {
        return ExampleCommand.of(new LedgerCommand());
    }
}
