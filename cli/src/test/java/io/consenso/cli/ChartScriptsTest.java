// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The Helm chart runs these commands only in a backup or an emergency, so a missing option would show late. */
class ChartScriptsTest {
    private static final Pattern CALL = Pattern.compile("^[^#\\n]*?\\bconsenso ([a-z-]+) (.*)$", Pattern.MULTILINE);
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");

    @ParameterizedTest
    @ValueSource(strings = {"scripts/backup.sh", "scripts/offline.sh", "templates/offline.yaml"})
    void theCommandsAndOptionsExist(String file) throws IOException {
        Map<String, CommandLine> commands = Consenso.commandLine(Map.of()).getSubcommands();
        List<MatchResult> calls = CALL.matcher(Files.readString(Path.of("../examples/kubernetes", file)))
                .results()
                .toList();

        assertThat(calls).isNotEmpty().allSatisfy(call -> {
            List<String> options = OPTION.matcher(call.group(2))
                    .results()
                    .map(MatchResult::group)
                    .toList();
            assertThat(commands).containsKey(call.group(1));
            assertThat(commands.get(call.group(1)).getCommandSpec().optionsMap().keySet())
                    .containsAll(options);
        });
    }
}
