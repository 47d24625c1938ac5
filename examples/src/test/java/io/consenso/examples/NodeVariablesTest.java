// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class NodeVariablesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            CONSENSO_FOUNDING,           false, --no-founding
            CONSENSO_AUTOPILOT_FOUNDING, off,   --no-founding
            CONSENSO_NO_FOUNDING,        yes,   --no-founding
            CONSENSO_ENGINE,             paxos, --engine
            CONSENSO_INSECURE,           true,  --insecure
            CONSENSO_ELECTION_TIMEOUT,   2s,    --election-timeout-ms
            """)
    void aVariableInPlaceOfAFlagCausesAWarning(String variable, String value, String flag) {
        assertThat(warnings(variable, value, "--peers=a=one:1")).contains(variable, "use " + flag);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            CONSENSO_FOUNDING,     false,   --no-founding
            CONSENSO_FOUNDING,     true,    --peers=a=one:1
            CONSENSO_FOUNDING,     '',      --peers=a=one:1
            CONSENSO_ENGINE,       Raft,    --peers=a=one:1
            CONSENSO_ENGINE,       paxos,   --engine=raft
            CONSENSO_MEMBERS,      a=one:1, --peers=a=one:1
            CONSENSO_TLS,          /tls,    --peers=a=one:1
            CONSENSO_SECRET_FILE,  /secret, --peers=a=one:1
            CONSENSO_VERSION,      0.4.0,   --peers=a=one:1
            CONSENSO_MEMBERS_PORT, 7000,    --peers=a=one:1
            """)
    void aVariableThatIsPassedOnOrBelongsToOthersIsAccepted(String variable, String value, String argument) {
        assertThat(warnings(variable, value, argument)).isEmpty();
    }

    @Test
    void anIgnoredPasswordIsRefused() {
        assertThatThrownBy(() -> warnings("CONSENSO_RESP_PASSWORD_FILE", "/password", "--peers=a=one:1"))
                .hasMessageEndingWith("use --resp-password-file");
    }

    private static String warnings(String variable, String value, String argument) {
        CommandSpec node = CommandSpec.create()
                .mixinStandardHelpOptions(true)
                .addMixin("security", CommandSpec.forAnnotatedObject(new SecurityFlags()))
                .addMixin("autopilot", CommandSpec.forAnnotatedObject(new AutopilotFlags()))
                .addOption(OptionSpec.builder("--peers").type(String.class).build())
                .addOption(OptionSpec.builder("--resp-password-file")
                        .type(String.class)
                        .build())
                .addOption(OptionSpec.builder("--election-timeout-ms")
                        .type(Duration.class)
                        .build())
                .addOption(OptionSpec.builder("--engine")
                        .type(String.class)
                        .defaultValue("raft")
                        .build());
        StringWriter output = new StringWriter();
        new CommandLine(node).setErr(new PrintWriter(output, true)).parseArgs(argument);
        NodeVariables.warnOfIgnored(node, Map.of(variable, value));
        return output.toString();
    }
}
