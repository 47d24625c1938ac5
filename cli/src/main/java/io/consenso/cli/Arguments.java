// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.PathText;
import io.consenso.PeerId;
import io.consenso.Quantities;
import io.consenso.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** Sets how all commands read their arguments and the environment. */
final class Arguments {
    private static final Set<String> FROM_ENVIRONMENT = Set.of("--at", "--group", "--cluster", "--tls", "--timeout");

    private Arguments() {}

    /** Applies to the subcommands that the command line has now. A value stays as it is, also with {@code @} or $. */
    static CommandLine configure(CommandLine line, Map<String, String> environment) {
        line.setInterpolateVariables(false);
        // This command of picocli takes no values, and its help consists of variables.
        line.getSubcommands().values().stream()
                .filter(command -> command.getCommand() instanceof GenerateCompletion)
                .forEach(command -> command.setInterpolateVariables(true));
        return line.setExpandAtFiles(false)
                .setSubcommandsCaseInsensitive(true)
                .registerConverter(String.class, Words::withoutLineEnd)
                .registerConverter(long.class, converter(Arguments::number))
                .registerConverter(PeerId.class, converter(text -> PeerId.of(text.strip())))
                .registerConverter(Path.class, converter(PathText::parse))
                .registerConverter(Duration.class, converter(text -> Quantities.parseDuration(text, TimeUnit.SECONDS)))
                .setDefaultValueProvider(argument -> variable(argument, environment));
    }

    /** Returns null also for a blank variable, because that is how many tools unset one. */
    private static @Nullable String variable(ArgSpec argument, Map<String, String> environment) {
        if (argument instanceof OptionSpec option && FROM_ENVIRONMENT.contains(option.longestName())) {
            String value = environment.get(
                    "CONSENSO_" + option.longestName().substring(2).toUpperCase(Locale.ROOT));
            return value == null || value.isBlank() ? null : value;
        }
        return null;
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a whole number of at most 18 digits", e);
        }
    }

    private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        };
    }
}
