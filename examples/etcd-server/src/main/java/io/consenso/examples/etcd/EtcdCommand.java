// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.cli.Arguments;
import io.consenso.examples.ExampleCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line. After an error it prints one line. It exits with 2 for wrong options, else with 1. */
@Command(
        name = "etcd",
        description = "A server for etcd's clients. It is an example, and no replacement for etcd in production.",
        mixinStandardHelpOptions = true,
        subcommands = {UpCommand.class, CommandLine.HelpCommand.class})
public final class EtcdCommand {
    private EtcdCommand() {}

    /** Runs the command line. With flags in front, or with only variables, it runs a node, as etcd does. */
    public static void main(String[] args) {
        System.exit(Arguments.execute(commandLine(System.getenv()), words(System.getenv(), args)));
    }

    static CommandLine commandLine(Map<String, String> environment) {
        Variables variables = new Variables(environment);
        CommandLine node = new CommandLine(new NodeCommand(variables)).setDefaultValueProvider(variables);
        return ExampleCommand.of(
                new CommandLine(new EtcdCommand()).addSubcommand(node).getCommandSpec());
    }

    static String[] words(Map<String, String> environment, String... args) {
        List<String> words = new ArrayList<>(List.of(args));
        // etcd also takes its flags with one dash.
        words.replaceAll(word -> word.matches("(?s)-[a-z][a-z-]+(=.*)?") ? "-" + word : word);
        if (words.isEmpty()) {
            words.add(new Variables(environment).describeNode() ? "node" : "help");
        } else if (words.getFirst().matches("(?s)--(?!(help|version)$).*")) {
            words.add(0, "node");
        }
        return words.toArray(String[]::new);
    }
}
