// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WantedMembersTest {
    private static final Map<PeerId, String> BOTH = Map.of(PeerId.of("a"), "one:7000", PeerId.of("b"), "[::1]:7001");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=one:7000,b=[::1]:7001",
                "a=one:7000\nb=[::1]:7001\n",
                "\uFEFF# the members\r\n\r\n  b = [::1]:7001 , # new\r\n\ta=one:7000,\r\n",
                "a=one:7000\rb=[::1]:7001"
            })
    void readsAFileAsPeopleSaveIt(String text) throws IOException {
        for (byte[] bytes :
                List.of(text.getBytes(UTF_8), text.getBytes(UTF_16), ("\uFEFF" + text).getBytes(UTF_16LE))) {
            assertThat(WantedMembers.file(Files.write(directory.resolve("members"), bytes))
                            .read())
                    .isEqualTo(BOTH);
        }
        assertThat(WantedMembers.of(text).read()).isEqualTo(BOTH);
        assertThat(WantedMembers.parse(text).read()).isEqualTo(BOTH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:%s", "  file: %s \r\n", "FILE:%s"})
    void parsesTheNameOfAFileThatDoesNotExistYet(String source) throws IOException {
        Path file = directory.resolve("a=b members");
        WantedMembers members = WantedMembers.parse(source.replace("%s", file.toString()));
        Files.writeString(file, "a=one:7000\nb=[::1]:7001");

        assertThat(members.read()).isEqualTo(BOTH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "members.txt", "one:7000", "consul:kv", "consul:name=kv"})
    void namesTheKindsOfSources(String source) {
        assertThatThrownBy(() -> WantedMembers.parse(source))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a list of id=host:port, file:PATH, dns:NAME or statefulset:NAME");
    }

    @Test
    void namesTheArtifactOfAMissingProvider() {
        assertThatThrownBy(() -> WantedMembers.parse("dns:_kv._tcp.example.invalid"))
                .hasMessageContaining("needs consensus-transport-netty");
        assertThatThrownBy(() -> WantedMembers.parse("statefulset:kv", 7000))
                .hasMessageContaining("needs consensus-kubernetes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# none\n", "a=one", "one:7000", "a=one:7000 b=two:7000", "a=one:1\na=two:1"})
    void namesTheFileOfAnInvalidList(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("members"), text);
        assertThatThrownBy(WantedMembers.file(file)::read)
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(file + ": ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=one:7000,d=[::1]:7001/standby",
                "d = [::1]:7001 / StandBy # the second site\r\na=one:7000 # not /standby\n",
                "a=one:7000,\n#e=five:7000/standby\nd=[::1]:7001/STAND-BY,"
            })
    void readsStandbys(String text) throws IOException {
        Map<PeerId, String> expected = Map.of(PeerId.of("a"), "one:7000", PeerId.of("d"), "[::1]:7001/standby");

        assertThat(WantedMembers.parse(text).read()).isEqualTo(expected);
        assertThat(WantedMembers.file(Files.writeString(directory.resolve("members"), text))
                        .read())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=one:1, d=four:4/stanby           | four:4/stanby
            a=one:1, d=four:4/stanby           | the only path that an address can have is /standby
            a=one:1, d=four:4/learner          | the only path that an address can have is /standby
            a=one:1, d=four:4/standby/         | the only path that an address can have is /standby
            a=one:1, d=four:4/standby/standby  | leave out the path
            a=one:1, d=four/standby            | the port is missing
            a=one:1, d=four:4 standby          | there is a space
            a=one:1, a=four:4/standby          | named twice
            a=one:1 # far: d=four:4/standby    | may be a member
            d=four:4/standby, e=five:5/standby | a group needs a voter
            """)
    void refusesAMistakenStandby(String text, String message) {
        assertThatThrownBy(() -> WantedMembers.of(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void refusesWhatIsNoSmallFile() throws IOException {
        assertThatThrownBy(WantedMembers.file(directory)::read).hasMessageEndingWith("is not a file");
        assertThatThrownBy(WantedMembers.file(directory.resolve("none"))::read).hasMessageEndingWith("does not exist");
        Path large = Files.write(directory.resolve("large"), new byte[1 << 17]);
        assertThatThrownBy(WantedMembers.file(large)::read).hasMessageContaining("has more than");
    }
}
