// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.examples.ExampleCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Timeout(60)
class MissingUnitsTest {
    private final StringWriter errors = new StringWriter();
    private final CommandLine line =
            ExampleCommand.of(new NodeCommand(), TimeUnit.MILLISECONDS).setErr(new PrintWriter(errors));

    @TempDir
    Path data;

    private String[] with(String flag) {
        return new String[] {
            "--id=a",
            "--peers=a=127.0.0.1:1",
            "--resp=127.0.0.1:2",
            "--data=" + data,
            "--partitions=1",
            "--copies=1",
            flag
        };
    }

    private void check(String flag) {
        line.parseArgs(with(flag));
        ExampleCommand.checkUnits(line.getCommandSpec(), data, "--drain-timeout");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--drain-timeout=600",
                "--move-from-silent-node-after=86400",
                "--maxmemory=512\r",
                "--free-bytes-min=2",
                "--snapshot-entries=1.000"
            })
    void aNewNodeRefusesANumberThatItWouldMisread(String flag) {
        assertThat(line.execute(with(flag))).isEqualTo(2);
        assertThat(errors.toString()).contains(flag.strip().split("=", 2));
        assertThat(data).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--drain-timeout=600ms", "--drain-timeout=600000", "--maxmemory=0", "--maxmemory=512B"})
    void aClearValueIsAccepted(String flag) {
        check(flag);

        assertThat(errors.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n1"})
    void aDirectoryThatHasRunGetsAWarning(String node) throws IOException {
        Files.createFile(Files.createDirectories(data.resolve(node)).resolve("STORAGE"));

        check("--drain-timeout=600");

        assertThat(errors.toString()).contains("warning: --drain-timeout", "write 600s");
    }

    @Test
    void aValueFromAVariableIsCheckedToo() {
        line.setDefaultValueProvider(flag -> flag.paramLabel().equals("<maxMemory>") ? "512" : null);

        assertThatThrownBy(() -> check("--zone=x")).hasMessageContaining("write 512MiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--drain-timeout=600", "--maxmemory=512"})
    void aNodeWithANewDiskLearnsHowToKeepTheValueOfItsGroup(String flag) {
        assertThat(line.execute(with(flag))).isEqualTo(2);
        String advice = errors.toString().strip();
        assertThat(advice).contains("with a new disk");
        String name = flag.substring(0, flag.indexOf('='));
        Object before = line.getCommandSpec().findOption(name).getValue();

        check(name + "=" + advice.substring(advice.lastIndexOf(' ') + 1));

        Object after = line.getCommandSpec().findOption(name).getValue();
        assertThat(after).isEqualTo(before);
    }
}
