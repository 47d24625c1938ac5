// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static java.net.InetSocketAddress.createUnresolved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.cli.Arguments;
import io.consenso.examples.AutopilotFlags;
import io.consenso.examples.kv.internal.server.Passwords;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.transport.netty.ClusterSecret;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests how a node reads its options. It does not start. */
class NodeCommandTest {
    private final NodeCommand command = new NodeCommand();
    private final CommandLine line =
            Arguments.configure(new CommandLine(command), TimeUnit.MILLISECONDS).setOverwrittenOptionsAllowed(true);

    @Test
    void optionsAreReadAsPeopleWriteThem() {
        KvNode.Settings settings = settings(
                "--peers=a=one:1, b = [::1]:2, c=::1:3,\r",
                "--witnesses=b, c,",
                "--engine=PAXOS",
                "--reads=Local",
                "--data=~/kv",
                "--election-timeout-ms=1.5s",
                "--snapshot-bytes=128MiB",
                "--snapshot-entries=7\r",
                "--free-bytes-min=1 GB");
        assertThat(settings.network().peers())
                .hasSize(3)
                .containsEntry(PeerId.of("b"), createUnresolved("::1", 2))
                .containsEntry(PeerId.of("c"), createUnresolved("::1", 3));
        assertThat(settings.witnesses()).containsExactly("b", "c");
        assertThat(settings.engine().name()).isEqualTo("paxos");
        assertThat(settings.reads()).isEqualTo(ReadMode.LOCAL);
        assertThat(settings.data()).isAbsolute().hasFileName("kv");
        assertThat(electionTimeout()).isEqualTo(Duration.ofMillis(1_500));
        assertThat(settings.replica().snapshotBytes()).isEqualTo(128 << 20);
        assertThat(settings.replica().snapshotEntries()).isEqualTo(7);
        assertThat(settings.storage().freeBytesMin()).isEqualTo(1_000_000_000);
    }

    @Test
    void bareNumbersAreMillisecondsAndBytes() {
        KvNode.Settings settings = settings("--election-timeout-ms=300", "--snapshot-bytes=4096");
        assertThat(electionTimeout()).isEqualTo(Duration.ofMillis(300));
        assertThat(settings.replica().snapshotBytes()).isEqualTo(4_096);
    }

    @Test
    void theArchiveReachesTheReplica(@TempDir Path archive) {
        assertThatThrownBy(() -> settings("--archive-retention=30d")).hasMessageContaining("needs --archive");
        assertThatThrownBy(() -> settings("--archive=" + archive, "--archive-retention=30"))
                .hasMessageContaining("unit");
        KvNode.Settings settings = settings("--archive=" + archive, "--archive-retention=30d");
        assertThat(settings.replica().archive()).contains(archive.toString());
        assertThat(settings.replica().archiveRetention()).isEqualTo(Duration.ofDays(30));
    }

    @Test
    void theLimitsReachTheNode() {
        KvNode.Settings settings = settings("--maxmemory=1GiB", "--memory=64MiB", "--connections=200");
        assertThat(settings.maxMemory()).hasValue(1 << 30);
        assertThat(settings.node().memoryBytesMax()).isEqualTo(64 << 20);
        assertThat(settings.node().connectionsMax()).isEqualTo(200);
        assertThat(settings.replica().version()).isEqualTo(KvCommand.VERSION);
        assertThat(settings("--supported-version=2").replica().version()).isEqualTo(2);
    }

    @Test
    void theMembersComeFromAListOrAFile(@TempDir Path directory) throws IOException {
        assertThat(settings().autopilot()).isEmpty();
        AutopilotFlags.Settings listed =
                settings("--members=a=one:1, file=two:2").autopilot().orElseThrow();
        assertThat(listed.wanted().read()).containsOnlyKeys(PeerId.of("a"), PeerId.of("file"));
        assertThat(listed.options().mayFound()).isTrue();
        Path file = Files.writeString(directory.resolve("x=y"), "c=three:3");
        AutopilotFlags.Settings filed =
                settings("--members=file:" + file, "--no-founding").autopilot().orElseThrow();
        assertThat(filed.wanted().read()).containsOnlyKeys(PeerId.of("c"));
        assertThat(filed.options().mayFound()).isFalse();
    }

    @Test
    void onlyTheMembersOfOneGroupCanHaveStandbys() throws IOException {
        String list = "a=one:1/standby, b=two:2";
        assertThat(settings("--members=" + list)
                        .autopilot()
                        .orElseThrow()
                        .wanted()
                        .read())
                .containsEntry(PeerId.of("a"), "one:1/standby");
        assertThatThrownBy(() -> settings("--peers=" + list)).hasMessageContaining("only the wanted members");
        assertThatThrownBy(() -> settings("--members=" + list, "--partitions=4"))
                .hasMessageStartingWith("--partitions cannot have stand-bys");
    }

    @Test
    void flagsThatContradictTheMembersAreRefused() {
        for (String flag : List.of("--join", "--form-without=b")) {
            assertThatThrownBy(() -> settings("--members=a=one:1", flag))
                    .hasMessageStartingWith(flag.replace("=b", "") + " contradicts --members");
        }
        assertThatThrownBy(() -> settings("--members=a=one:1", "--peers=a=one:1,b=two:2"))
                .hasMessageEndingWith("names only this node: --peers=a=one:1");
        assertThatThrownBy(() -> settings("--no-founding")).hasMessage("--no-founding needs --members");
        for (String source : List.of("", "consul:kv", "a=one", "file:", "dns:", "dns:a b")) {
            assertThatThrownBy(() -> settings("--members=" + source)).hasMessageStartingWith("--members: ");
        }
    }

    @Test
    void clientsOfPartitionsLearnAnAddressThatTheyCanReach() {
        assertThat(settings().partitions()).isEmpty();
        assertThat(announced("--resp=three:2", "--zone=")).isEqualTo("three:2");
        assertThat(announced("--resp=0.0.0.0:2", "--zone=eu-1a")).isEqualTo("one:2");
        assertThat(announced("--resp=[::]:2", "--move-from-silent-node-after=30m"))
                .isEqualTo("one:2");
        assertThat(announced("--resp=0.0.0.0:2", "--announce=outside:9")).isEqualTo("outside:9");
    }

    private String announced(String resp, String flag) {
        return settings("--partitions=4", "--members=a=one:1", "--resp-insecure", resp, flag)
                .partitions()
                .orElseThrow()
                .self()
                .address();
    }

    @Test
    void flagsOfPartitionsThatCannotWorkAreRefused() {
        Map.of(
                        "--zone=x", "--zone needs --partitions",
                        "--copies=3", "--copies needs --partitions",
                        "--partitions=0", "1 to 16384 partitions",
                        "--partitions=4", "3 copies need as many nodes, but --peers has 1",
                        "--partitions=4 --witnesses=a", "--witnesses is for one group",
                        "--partitions=4 --join", "--join is for one group",
                        "--partitions=4 --copies=1 --library-version=2", "libraryVersion must be from 6",
                        "--partitions=4 --copies=1 --move-from-silent-node-after=300",
                                "without a unit is in milliseconds")
                .forEach((flags, message) ->
                        assertThatThrownBy(() -> settings(flags.split(" "))).hasMessageContaining(message));
    }

    @Test
    void beyondLoopbackTheRedisPortNeedsAPasswordOrItsOwnFlag(@TempDir Path directory) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "one\r\n\n two \n");
        for (String resp : List.of("--resp=0.0.0.0:2", "--resp=[::]:2", "--resp=192.0.2.1:2")) {
            for (String flag : List.of("--insecure", "--secret-file=secret", "--tls=tls")) {
                assertThatThrownBy(() -> settings(resp, flag))
                        .hasMessageContainingAll("--resp-password-file FILE", "--resp-insecure");
            }
            assertThat(settings(resp, "--resp-insecure").passwords()).isSameAs(Passwords.NONE);
            assertThat(settings(resp, "--resp-password-file=" + password).passwords())
                    .isNotSameAs(Passwords.NONE);
        }
        assertThat(settings("--resp=localhost:2").passwords()).isSameAs(Passwords.NONE);
        assertThat(Passwords.read(password)).containsExactly("one", "two");
    }

    @Test
    void aFileThatIsNoListOfPasswordsIsRefused(@TempDir Path directory) throws IOException {
        Path secret = directory.resolve("secret");
        ClusterSecret.create(secret);
        Map.of(
                        Files.writeString(directory.resolve("blank"), " \n"),
                        "must have a password",
                        Files.writeString(directory.resolve("long"), "x".repeat(2_049)),
                        "at most 2048 bytes",
                        secret,
                        "is a secret",
                        directory,
                        "must name a file",
                        Path.of("hunter2"),
                        "must name a file")
                .forEach((file, message) -> assertThatThrownBy(() -> settings("--resp-password-file=" + file))
                        .hasMessageContaining(message)
                        .hasMessageNotContainingAny("hunter2", "consenso-secret"));
    }

    @Test
    void theCredentialReachesTheTransport() {
        NettyOptions closed =
                settings("--secret-file=secret", "--resp-insecure").network();
        assertThat(closed.usesTls()).isTrue();
        assertThat(closed.insecure()).isFalse();
        assertThat(settings("--insecure").network().insecure()).isTrue();
        assertThatThrownBy(() -> settings("--secret-file=secret", "--tls=tls"))
                .hasMessageStartingWith("--secret-file contradicts --tls");
    }

    @Test
    void valuesAreNotExpanded() {
        assertThat(settings("--data", "@pom.xml").data()).hasToString("@pom.xml");
        assertThat(settings("--data", "a$$b").data()).hasToString("a$$b");
    }

    @Test
    void theHelpShowsNoVariable() {
        assertThat(line.getUsageMessage()).contains("--help").doesNotContain("${");
        assertThat(line.parseArgs("-h").isUsageHelpRequested()).isTrue();
    }

    @Test
    void aRefusalNamesTheCause() {
        assertThatThrownBy(() -> settings("--peers=a=http://one:1")).hasMessageContaining("scheme");
        assertThatThrownBy(() -> settings("--snapshot-bytes=1s")).hasMessageContainingAll("--snapshot-bytes", "unit");
        assertThatThrownBy(() -> settings("--data=")).hasMessageContainingAll("--data", "empty");
    }

    private KvNode.Settings settings(String... options) {
        String usual = "--id=a --peers=a=one:1 --resp=127.0.0.1:2 --data=kv";
        line.parseArgs(
                Stream.concat(Stream.of(usual.split(" ")), Stream.of(options)).toArray(String[]::new));
        try {
            return command.settings();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Duration electionTimeout() {
        return line.getCommandSpec().findOption("--election-timeout-ms").getValue();
    }
}
