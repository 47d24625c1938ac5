// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists the scripts in {@code examples} and {@code cli} with their commands, flags, defaults and arguments, except
 * hidden ones.
 */
final class OfferedCommands {
    /** Separates a command from a flag or an argument that it cannot run without. */
    static final String REQUIRES = " requires ";

    private static final Pattern MAIN_CLASS = Pattern.compile("io\\.consenso\\.[a-z.]+[A-Z]\\w+");

    private final SortedSet<String> lines = new TreeSet<>();

    private OfferedCommands() {}

    static SortedSet<String> ofEtcd(ClassLoader classes) throws ReflectiveOperationException {
        OfferedCommands offered = new OfferedCommands();
        offered.add(
                "examples/etcd",
                commandLine(classes.loadClass(EtcdNodes.MAIN_CLASS)).getCommandSpec());
        return offered.lines;
    }

    static SortedSet<String> in(Path root) throws IOException, ReflectiveOperationException {
        OfferedCommands offered = new OfferedCommands();
        for (String folder : List.of("examples", "cli")) {
            for (Path script : scripts(root.resolve(folder))) {
                offered.addScript(folder + "/" + script.getFileName(), script);
            }
        }
        return offered.lines;
    }

    private static List<Path> scripts(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(Files::isExecutable)
                    .toList();
        }
    }

    /** Adds the command line of the class that the script starts. */
    private void addScript(String name, Path script) throws IOException, ReflectiveOperationException {
        lines.add(name);
        String text = Files.readString(script);
        if (text.contains("--module=example-etcd")) {
            // It has a class path and a list of its own; see ofEtcd.
            return;
        }
        for (Matcher main = MAIN_CLASS.matcher(text); main.find(); ) {
            Class<?> program = Class.forName(main.group());
            if (program.isAnnotationPresent(CommandLine.Command.class)) {
                add(name, commandLine(program).getCommandSpec());
            }
        }
    }

    /** Uses the program's own method {@code commandLine} if it has one, because that may add commands and flags. */
    private static CommandLine commandLine(Class<?> program) throws ReflectiveOperationException {
        for (Method method : program.getDeclaredMethods()) {
            if (method.getName().equals("commandLine")) {
                method.setAccessible(true);
                Object[] arguments = Arrays.stream(method.getParameterTypes())
                        .map(type -> type == Map.class ? Map.of() : new PrintWriter(Writer.nullWriter()))
                        .toArray();
                return (CommandLine) method.invoke(null, arguments);
            }
        }
        return new CommandLine(program);
    }

    private void add(String command, CommandSpec spec) {
        lines.add(command);
        for (OptionSpec option : spec.options()) {
            if (!option.hidden()) {
                String value = option.arity().min() > 0 ? " VALUE" : "";
                Arrays.stream(option.names()).forEach(name -> lines.add(command + " " + name + value));
                defaultOf(option).ifPresent(text -> lines.add(command + " " + option.longestName() + " = " + text));
            }
            if (option.required()) {
                lines.add(command + REQUIRES + option.longestName());
            }
        }
        for (PositionalParamSpec argument : spec.positionalParameters()) {
            String name = "ARGUMENT " + argument.index().min();
            if (!argument.hidden()) {
                lines.add(command + " " + name);
            }
            // A hidden argument comes from the script.
            if (argument.required() && !argument.hidden()) {
                lines.add(command + REQUIRES + name);
            }
        }
        spec.subcommands().forEach((name, line) -> {
            if (!line.getCommandSpec().usageMessage().hidden()) {
                add(command + " " + name, line.getCommandSpec());
            }
        });
    }

    /** Returns the declared value of a flag that is left out. A computed one can depend on the machine. */
    private static Optional<String> defaultOf(OptionSpec option) {
        return option.defaultValue() == null ? Optional.empty() : Optional.of(option.defaultValueString());
    }
}
