// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Addresses;
import io.consenso.PathText;
import io.consenso.PeerId;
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

/** Lets a command line of picocli read addresses, durations, sizes and paths as {@code consenso} does. */
public final class Arguments {
    private Arguments() {}

    /**
     * Configures the command line and the subcommands that it has now, and returns it. A value stays as it is, also with
     * {@code @} or $.
     *
     * @param unit the unit of a duration that is written without one
     */
    public static CommandLine configure(CommandLine line, TimeUnit unit) {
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
                .registerConverter(PeerId.class, converter(text -> PeerId.of(text.strip())))
                .registerConverter(Path.class, converter(PathText::parse))
                .registerConverter(
                        InetSocketAddress.class, converter(text -> Addresses.parse(Addresses.withBrackets(text))))
                .registerConverter(Duration.class, converter(text -> Quantities.parseDuration(text, unit)));
    }

    /** The names of picocli's own help options are variables, which would not be expanded either. */
    private static void fixHelpOptions(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        if (command.mixinStandardHelpOptions()) {
            addVersion(command.mixinStandardHelpOptions(false).addOption(helpOption()));
        }
        line.getSubcommands().values().forEach(Arguments::fixHelpOptions);
    }

    static void addVersion(CommandSpec command) {
        String version = Arguments.class.getPackage().getImplementationVersion();
        command.version("Consenso " + (version == null ? "of an unknown version" : version))
                .addOption(OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .description("Prints version information.")
                        .build());
    }

    static OptionSpec helpOption() {
        return OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Shows this text.")
                .build();
    }

    /** Converts the value of an option that is a number of bytes. */
    public static final class Size implements ITypeConverter<Long> {
        /** Creates the converter. picocli calls this. */
        public Size() {}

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

    private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
        return text -> parsed(text, parser);
    }

    private static <T> T parsed(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
