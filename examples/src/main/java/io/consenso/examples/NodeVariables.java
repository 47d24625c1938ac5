// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.Words;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Finds variables such as {@code CONSENSO_FOUNDING} that are meant to configure a node, which reads only its flags. */
final class NodeVariables {
    /** The transport reads this variable itself. */
    static final String SECRET_FILE = "CONSENSO_SECRET_FILE";

    private NodeVariables() {}

    /**
     * Prints a warning if a variable is named like a flag, and the flags say something else.
     *
     * @throws IllegalArgumentException if the variable names a secret or a password, because the node would run without it
     */
    static void warnOfIgnored(CommandSpec node, Map<String, String> environment) {
        ParseResult parsed = node.commandLine().getParseResult();
        for (OptionSpec flag : node.options()) {
            // CONSENSO_TLS belongs to the consenso command, which may run in the same shell.
            if (flag.versionHelp() || flag.usageHelp() || flag.longestName().equals("--tls")) {
                continue;
            }
            environment.forEach((variable, value) -> {
                if (variable.startsWith("CONSENSO_")
                        && !variable.equals(SECRET_FILE)
                        && words(variable).equals(words(flag.longestName()))
                        && !value.isBlank()
                        && !parsed.hasMatchedOption(flag)
                        && !agrees(flag, variable, value.strip(), parsed.expandedArgs())) {
                    String problem =
                            variable + " has no effect, because a node reads only flags; use " + flag.longestName();
                    if (flag.longestName().matches(".*(secret|password).*")) {
                        throw new IllegalArgumentException(problem);
                    }
                    node.commandLine().getErr().println(problem);
                }
            });
        }
    }

    private static String words(String name) {
        return name.toLowerCase(Locale.ROOT)
                .replace('_', '-')
                .replaceAll("^(--|consenso-(autopilot-|replica-)?)(no-)?|-ms$", "")
                .replace("-", "");
    }

    /** A script may pass the value to another flag, or leave out a flag that would repeat the default. */
    private static boolean agrees(OptionSpec flag, String variable, String value, List<String> arguments) {
        Object effective = flag.getValue();
        if (effective instanceof Boolean isSet) {
            boolean isOpposite = flag.longestName().startsWith("--no-") != variable.contains("_NO_");
            return Words.asSwitch(value).equals(Optional.of(isSet != isOpposite));
        }
        return value.equalsIgnoreCase(flag.defaultValueString())
                || arguments.stream().anyMatch(argument -> argument.contains(value));
    }
}
