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
    void theCredentialComesFromTheEnvironmentToo() {
        assertThat(value("--insecure", "members")).isEqualTo(false);
        environment.putAll(Map.of("CONSENSO_SECRET_FILE", "/etc/secret", "CONSENSO_INSECURE", "true"));

        assertThat(value("--secret-file", "members")).isEqualTo(Path.of("/etc/secret"));
        assertThat(value("--insecure", "members")).isEqualTo(true);
        assertThat(value("--insecure", "members", "--insecure")).isEqualTo(true);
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
    void aFileOfArgumentsStandsForCommandsOptionsAndValues(@TempDir Path directory) throws IOException {
        String all = file(directory, "all", "# the usual\nmembers --group 'my group'\n@" + directory + "/inner\n");
        String inner = file(directory, "inner", "--timeout=3\n");
        String windows = file(directory, "windows", (char) 0xFEFF + "# saved by Notepad\r\n--timeout\r\n4\r\n");

        assertThat(executed("--group", all)).isEqualTo("my group");
        assertThat(executed("--timeout", all)).isEqualTo(Duration.ofSeconds(3));
        assertThat(executed("--timeout", "remove", inner, "c")).isEqualTo(Duration.ofSeconds(3));
        assertThat(executed("--timeout", "members", windows)).isEqualTo(Duration.ofSeconds(4));
        assertThat(executed("--timeout", "members", "--timeout", file(directory, "value", "5")))
                .isEqualTo(Duration.ofSeconds(5));
        assertThat(executed("--help", file(directory, "command", "members"), "--help"))
                .isEqualTo(true);
        assertThat(refusal("members", "@" + directory + "/missing")).contains("missing");
    }

    @Test
    void aCommandThatIsValidAsWrittenReadsNoFile(@TempDir Path directory) throws IOException {
        String atFile = file(directory, "file", "content");

        assertThat(executed("--group", "members", "--group", atFile)).isEqualTo(atFile);
        assertThat(executed("--group", "members", "--group", "@@g")).isEqualTo("@@g");
        assertThat(executed("FILE", "backup", atFile)).isEqualTo(Path.of(atFile));
    }

    private static String file(Path directory, String name, String content) throws IOException {
        return "@" + Files.writeString(directory.resolve(name), content);
    }

    /** Returns the value of an option or of the first parameter, as the command would get it. */
    private Object executed(String name, String... arguments) {
        CommandLine line = Consenso.commandLine(environment).setExecutionStrategy(_ -> 0);
        assertThat(Arguments.execute(line, arguments)).isZero();
        CommandSpec command = line.getParseResult().subcommand().commandSpec();
        return name.startsWith("--")
                ? command.findOption(name).getValue()
                : command.positionalParameters().getFirst().getValue();
    }

    @Test
    void aWrongOrMisspeltVariableIsNamed() {
        environment.put("CONSENSO_TIMEOUT", "soon");
        assertThat(refusal("members")).contains("CONSENSO_TIMEOUT", "'soon' is not a duration");
        environment.remove("CONSENSO_TIMEOUT");

        for (String name : List.of("CONSENSO_CLUSTR", "CONSENSO_CLUSTRE", "CONSENZO_CLUSTER", "consenso_cluster")) {
            environment.put(name, "shop");
            assertThat(refusal("recover", "--data=missing", "--peers=a b"))
                    .as("the command runs after the warning")
                    .containsSubsequence(name, "Did you mean CONSENSO_CLUSTER?", "a peer must be id=host:port");
            assertThat(refusal("recover", "--data=missing", "--cluster=shop", "--peers=a b"))
                    .doesNotContain(name);
            environment.remove(name);
        }
    }

    @Test
    void aScriptMayHaveVariablesForSeveralClusters() {
        for (String name :
                List.of("CONSENSO_CLUSTERS", "CONSENSO_CLUSTER0", "CONSENSO_CLUSTER2", "CONSENSO2_CLUSTER")) {
            environment.put(name, "shop");
        }

        assertThat(refusal("recover", "--data=missing", "--peers=a b")).doesNotContain("CONSENSO");
    }

    @Test
    void aSwitchWithAnEmptyValueIsOff() {
        assertThat(value("--yes", "repair", "--data=missing", "--yes=")).isEqualTo(false);
        assertThat(value("--yes", "repair", "--data=missing", "--yes=No")).isEqualTo(false);
        assertThat(value("--yes", "repair", "--yes", "--data=missing")).isEqualTo(true);
    }

    @Test
    void aPathThatHasKeptItsQuotesIsRefused() {
        assertThat(refusal("verify", "--data=\"/data\"")).contains("--data", "remove the quotes");
        assertThat(refusal("verify", "--data= /data")).contains("--data", "blanks");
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
        assertThat(Arguments.execute(
                        Consenso.commandLine(environment).setErr(new PrintWriter(output, true)), arguments))
                .isEqualTo(Consenso.USAGE);
        return output.toString();
    }
}
