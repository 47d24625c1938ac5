// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.PathText;
import io.consenso.Quantities;
import io.consenso.Words;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** Sets how all examples read their arguments. A duration without a unit is in milliseconds. */
public final class Arguments {
    private Arguments() {}

    /** Applies to the subcommands that the command line has now. A value stays as it is, also with {@code @} or $. */
    public static CommandLine configure(CommandLine line) {
        ITypeConverter<Long> longs = text -> number(text, Long::valueOf, 18);
        ITypeConverter<Integer> ints = text -> number(text, Integer::valueOf, 9);
        fixHelpOptions(line);
        return line.setExpandAtFiles(false)
                .setInterpolateVariables(false)
                .setSubcommandsCaseInsensitive(true)
                .registerConverter(String.class, Words::withoutLineEnd)
                .registerConverter(long.class, longs)
                .registerConverter(Long.class, longs)
                .registerConverter(int.class, ints)
                .registerConverter(Integer.class, ints)
                .registerConverter(Path.class, text -> parsed(text, PathText::parse))
                .registerConverter(InetSocketAddress.class, text -> parsed(text, HostPort::parse))
                .registerConverter(
                        Duration.class,
                        text -> parsed(text, each -> Quantities.parseDuration(each, TimeUnit.MILLISECONDS)));
    }

    /** The names of picocli's own help options are variables, which would not be expanded either. */
    private static void fixHelpOptions(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        if (command.mixinStandardHelpOptions()) {
            command.mixinStandardHelpOptions(false)
                    .addOption(OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .description("Shows this text.")
                            .build())
                    .addOption(OptionSpec.builder("-V", "--version")
                            .versionHelp(true)
                            .description("Prints version information.")
                            .build());
        }
        line.getSubcommands().values().forEach(Arguments::fixHelpOptions);
    }

    /** Converts the value of an option that is a number of bytes. */
    public static final class Size implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parsed(text, Quantities::parseBytes);
        }
    }

    private static <T> T number(String text, Function<String, T> parser, int digits) {
        try {
            return parser.apply(text.strip());
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a whole number of at most " + digits + " digits");
        }
    }

    private static <T> T parsed(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
