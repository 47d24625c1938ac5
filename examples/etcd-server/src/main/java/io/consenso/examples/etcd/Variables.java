// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** As in etcd, a variable such as {@code ETCD_DATA_DIR} sets a flag, and an empty one does not count. */
final class Variables implements IDefaultValueProvider {
    /** Without these settings, a node would use other data, found another group, or admit more clients. */
    private static final String ESSENTIAL =
            "--(config-file|wal-dir|discovery.*|force-new-cluster|proxy|.*(tls|crl|allowed|cipher|auth|cert|secret|password).*)";

    private final Map<String, String> byFlag = new TreeMap<>();

    Variables(Map<String, String> environment) {
        environment.forEach((name, value) -> {
            // Images and scripts use ETCD_VERSION for what they install.
            if (name.matches("ETCD_(?!VERSION$|HELP$)[A-Z0-9_]+") && !value.isEmpty()) {
                byFlag.put("-" + name.substring(4).toLowerCase(Locale.ROOT).replace('_', '-'), value);
            }
        });
    }

    boolean describeNode() {
        return byFlag.keySet().stream().anyMatch(flag -> flag.matches("--(name|data-dir|listen-.*)|" + ESSENTIAL));
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        return byFlag.entrySet().stream()
                .filter(each -> argument instanceof OptionSpec flag
                        && List.of(flag.names()).contains(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    /** Returns the variables that have no effect on a parsed command. Throws if one of them is essential. */
    List<String> ignoredBy(CommandSpec command) {
        return byFlag.keySet().stream()
                .filter(flag -> {
                    boolean isKnown = command.optionsMap().containsKey(flag);
                    NodeFlags.require(isKnown || !flag.matches(ESSENTIAL), "this server lacks " + variable(flag));
                    return !isKnown || command.commandLine().getParseResult().hasMatchedOption(flag);
                })
                .map(Variables::variable)
                .toList();
    }

    private static String variable(String flag) {
        return "ETCD" + flag.substring(1).toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
