// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.cli.Arguments;
import io.consenso.examples.ExampleCommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line. After an error it prints one line. It exits with 2 for wrong options, else with 1. */
@Command(
        name = "etcd",
        description = "A server for etcd's clients. It is an example, and no replacement for etcd in production.",
        mixinStandardHelpOptions = true,
        subcommands = {UpCommand.class, NodeCommand.class, CommandLine.HelpCommand.class})
public final class EtcdCommand {
    private EtcdCommand() {}

    /** Runs the command line. With flags in front, it runs a node, as etcd does. */
    public static void main(String[] args) {
        List<String> words = new ArrayList<>(List.of(args));
        if (words.isEmpty()) {
            words.add("help");
        } else if (words.get(0).startsWith("--")
                && !List.of("--help", "--version").contains(words.get(0))) {
            words.add(0, "node");
        }
        System.exit(Arguments.execute(ExampleCommand.of(new EtcdCommand()), words.toArray(String[]::new)));
    }
}
