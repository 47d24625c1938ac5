// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import io.consenso.cli.Arguments;
import io.consenso.examples.ExampleCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of {@code lab/bench etcd}. */
@Command(
        name = "etcd",
        description = "Measures the etcd example, with three members. Without a command, it measures the speed.",
        footer = "The commands speed and perf need etcd and etcdctl on the path. JAVA_OPTS also goes to the members.",
        mixinStandardHelpOptions = true,
        subcommands = {Speed.class, Perf.class, Size.class, CommandLine.HelpCommand.class})
public final class Measurements {
    private Measurements() {}

    public static void main(String[] args) {
        List<String> words = new ArrayList<>(List.of(args));
        if (words.isEmpty() || (words.get(0).startsWith("--") && !words.get(0).equals("--help"))) {
            words.add(0, "speed");
        }
        System.exit(Arguments.execute(ExampleCommand.of(new Measurements()), words.toArray(String[]::new)));
    }

    static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
