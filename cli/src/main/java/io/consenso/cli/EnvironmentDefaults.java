// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ForeignText;
import io.consenso.Words;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Takes the options that are left out from environment variables. */
record EnvironmentDefaults(Map<String, String> environment) implements IDefaultValueProvider {
    private static final String PREFIX = "CONSENSO_";
    private static final Set<String> OPTIONS =
            Set.of("--at", "--group", "--cluster", "--secret-file", "--tls", "--insecure", "--timeout");

    /** Returns null also for a blank variable, because that is how many tools unset one. */
    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (argument instanceof OptionSpec option && OPTIONS.contains(option.longestName())) {
            String value = environment.get(variable(option));
            return value == null || value.isBlank() ? null : value;
        }
        return null;
    }

    private static String variable(OptionSpec option) {
        return PREFIX + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Returns the failure, with the name of the variable if that has the wrong value. */
    ParameterException naming(ParameterException failure) {
        return failure.getArgSpec() instanceof OptionSpec option
                        && failure.getValue() != null
                        && failure.getValue().equals(defaultValue(option))
                ? new ParameterException(failure.getCommandLine(), variable(option) + ": " + failure.getMessage())
                : failure;
    }

    /** Warns if the parsed command lacks an option, and a variable has almost the name that would supply it. */
    void warnOfMisspelt(CommandLine command) {
        if (command.isUsageHelpRequested()) {
            return;
        }
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (OPTIONS.contains(option.longestName())
                    && defaultValue(option) == null
                    && !command.getParseResult().hasMatchedOption(option)) {
                environment.forEach((name, value) -> {
                    if (!value.isBlank() && isMisspelt(name, variable(option))) {
                        command.getErr()
                                .println(ForeignText.line(name) + " has no effect. Did you mean " + variable(option)
                                        + "?");
                    }
                });
            }
        }
    }

    private static boolean isMisspelt(String name, String variable) {
        String upper = name.toUpperCase(Locale.ROOT);
        // A name of three letters is one letter away from other words.
        boolean isShort = variable.length() - PREFIX.length() <= 3;
        if (isShort && !upper.endsWith(variable.substring(PREFIX.length() - 1))) {
            return false;
        }
        // A script chooses names such as CONSENSO_GROUPS and CONSENSO_GROUP2.
        return Words.distance(upper, variable) <= 1 && !upper.matches(variable + "[S0]|.*[1-9].*");
    }
}
