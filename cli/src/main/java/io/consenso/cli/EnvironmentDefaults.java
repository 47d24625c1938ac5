// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Takes the options that are left out from environment variables. */
record EnvironmentDefaults(Map<String, String> environment) implements IDefaultValueProvider {
    private static final Set<String> OPTIONS = Set.of("--at", "--group", "--cluster", "--tls", "--timeout");

    /** Returns null also for a blank variable, because that is how many tools unset one. */
    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (argument instanceof OptionSpec option && OPTIONS.contains(option.longestName())) {
            String value = environment.get(
                    "CONSENSO_" + option.longestName().substring(2).toUpperCase(Locale.ROOT));
            return value == null || value.isBlank() ? null : value;
        }
        return null;
    }
}
