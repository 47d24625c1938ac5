// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** Tests how the commands read their arguments and print foreign text. None of them opens a connection. */
class ArgumentsTest {
    private static final String FOREIGN = "x" + (char) 0x1b + "[2J\nforged" + (char) 0x9b + (char) 0x202e;

    private final Map<String, String> environment =
            new HashMap<>(Map.of("CONSENSO_AT", "127.0.0.1:1", "CONSENSO_GROUP", "g\r"));
    private final StringWriter output = new StringWriter();

    @Test
    void durationsHaveUnitsAndABareNumberIsSeconds() {
        assertThat(value("--timeout", "members")).isEqualTo(Duration.ofSeconds(10));
        assertThat(value("--timeout", "members", "--timeout=30\r")).isEqualTo(Duration.ofSeconds(30));
        environment.put("CONSENSO_TIMEOUT", "500ms");
        assertThat(value("--timeout", "MEMBERS")).isEqualTo(Duration.ofMillis(500));
        assertThat(refusal("members", "--timeout=soon")).contains("--timeout", "'soon' is not a duration");
    }

    @Test
    void anEmptyVariableIsNotSet() {
        environment.putAll(Map.of("CONSENSO_TLS", "", "CONSENSO_CLUSTER", " "));
        assertThat(value("--tls", "members")).isNull();
        assertThat(value("--cluster", "members")).isEqualTo("default");
        assertThat(value("--group", "members")).isEqualTo("g");
        environment.put("CONSENSO_AT", "");
        assertThat(refusal("members")).contains("Missing required option: '--at");
    }

    @Test
    void aTildeIsTheHomeDirectory() {
        environment.put("CONSENSO_TLS", "~/tls");
        assertThat((Path) value("--tls", "members")).isAbsolute().hasFileName("tls");
    }

    @Test
    void valuesAreNotExpanded(@TempDir Path directory) throws IOException {
        String atFile = "@" + Files.writeString(directory.resolve("file"), "content");
        assertThat(value("--group", "members", "--group", atFile)).isEqualTo(atFile);
        String dollars = "a$$b${sys:user.name}";
        assertThat(value("--group", "members", "--group", dollars)).isEqualTo(dollars);
        environment.put("CONSENSO_GROUP", dollars);
        assertThat(value("--group", "members")).isEqualTo(dollars);
    }

    @Test
    void theHelpShowsNoVariable() {
        CommandLine line = Consenso.commandLine(environment);
        assertThat(line.getUsageMessage()).doesNotContain("${");
        line.getSubcommands()
                .values()
                .forEach(command -> assertThat(command.getUsageMessage()).doesNotContain("${"));
    }

    @Test
    void mistypedAddressesAreRefusedBeforeAnythingIsOpened() {
        assertThat(refusal("add", "b", "b=127.0.0.1:1")).contains("leave out the id");
        assertThat(refusal("add", "b", "127.0.0.1:1", "--as=chief")).contains("voter, learner or witness");
        assertThat(refusal("members", "--at=127.0.0.1:1;127.0.0.1:2")).contains("comma");
        assertThat(refusal("recover", "--data=missing", "--peers=a=127.0.0.1:1 b=127.0.0.1:2"))
                .contains("comma");
    }

    @Test
    void anErrorIsOneLineOfText() {
        assertThat(refusal("members", FOREIGN)).hasLineCount(1).contains("x\\u001b[2J\\nforged\\u009b\\u202e");
    }

    @Test
    void aForeignCellStaysTextInTablesAndInJson() {
        new CommandLine(new Printer()).setOut(new PrintWriter(output, true)).execute();
        assertThat(output.toString().lines()).containsExactly("a  x\\u001b[2J\\nforged\\u009b\\u202e");

        output.getBuffer().setLength(0);
        new CommandLine(new Printer()).setOut(new PrintWriter(output, true)).execute("--json");
        assertThat(output.toString().strip()).matches("\\p{Graph}+");
        assertThat(JsonParser.parseString(output.toString()).getAsString()).isEqualTo(FOREIGN);
    }

    @Command
    private static final class Printer extends PrintingCommand {
        @Override
        public Integer call() {
            return print(table(List.of(List.of("a", FOREIGN))), FOREIGN);
        }
    }

    private Object value(String option, String... arguments) {
        CommandSpec command = Consenso.commandLine(environment)
                .parseArgs(arguments)
                .subcommand()
                .commandSpec();
        return command.findOption(option).getValue();
    }

    private String refusal(String... arguments) {
        output.getBuffer().setLength(0);
        assertThat(Consenso.commandLine(environment)
                        .setErr(new PrintWriter(output, true))
                        .execute(arguments))
                .isEqualTo(Consenso.USAGE);
        return output.toString();
    }
}
