// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PathText;
import io.consenso.PeerId;
import io.consenso.Quantities;
import io.consenso.Words;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Lets a command line of picocli read addresses, durations, sizes, switches and paths as {@code consenso} does.
 *
 * <p>Spaces may surround items, and a final CR is ignored. Two dollar signs, or one before a name in braces, are plain
 * text. A path that exists exactly as written, such as one in a directory named {@code ~}, is not expanded. A new path
 * must not have quotes around it.
 */
public final class Arguments {
    /** picocli reads a file with the default charset. In ASCII, the mark becomes three replacement characters. */
    private static final Pattern BYTE_ORDER_MARK = Pattern.compile("^(\\x{FEFF}|\\x{FFFD}{3})");

    private Arguments() {}

    /**
     * Configures the command line and the subcommands that it has now, and returns it. A value stays as it is, also with
     * {@code @} or $. To read files of arguments, run it with {@link #execute}.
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
                .registerConverter(boolean.class, converter(Words::isOn))
                .registerConverter(Boolean.class, converter(Words::isOn))
                .registerConverter(long.class, longs)
                .registerConverter(Long.class, longs)
                .registerConverter(int.class, ints)
                .registerConverter(Integer.class, ints)
                .registerConverter(PeerId.class, converter(text -> PeerId.of(text.strip())))
                .registerConverter(Path.class, converter(Arguments::path))
                .registerConverter(
                        InetSocketAddress.class, converter(text -> Addresses.parse(Addresses.withBrackets(text))))
                .registerConverter(Duration.class, converter(text -> Quantities.parseDuration(text, unit)));
    }

    /**
     * Runs a configured command line, and returns the exit code. If the arguments are not valid as they are, each
     * {@code @FILE} among them stands for the arguments in that file. So a value may begin with {@code @}.
     */
    public static int execute(CommandLine line, String... args) {
        line.setExpandAtFiles(false);
        if (Arrays.stream(args).anyMatch(argument -> argument.startsWith("@")) && !isValid(line, args)) {
            line.setExpandAtFiles(true).getCommandSpec().preprocessor((expanded, _, _, _) -> {
                expanded.removeIf(BYTE_ORDER_MARK.asMatchPredicate());
                expanded.replaceAll(each -> BYTE_ORDER_MARK.matcher(each).replaceFirst(""));
                return false;
            });
        }
        return line.execute(args);
    }

    private static boolean isValid(CommandLine line, String[] args) {
        try {
            // With a request for help, picocli accepts unknown arguments.
            return line.parseArgs(args).asCommandLineList().stream()
                    .allMatch(command -> command.getUnmatchedArguments().isEmpty());
        } catch (CommandLine.ParameterException _) {
            return false;
        }
    }

    /** A path in quotes would be relative, and so outside the volume of a container. One that exists may hold data. */
    static Path path(String text) {
        Path path = PathText.parse(text);
        if (text.matches("(?s)\\s*([\"']).*\\1\\s*|\\s+[/~].*") && !Files.exists(path)) {
            throw new IllegalArgumentException(
                    "remove the quotes or blanks around the path " + ForeignText.line(text.strip()));
        }
        return path;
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
        } catch (NumberFormatException _) {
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
