// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static io.consenso.spring.boot.Settings.bind;
import static io.consenso.spring.boot.Settings.properties;
import static io.consenso.spring.boot.Settings.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.spring.boot.locks.ShedLockAutoConfiguration;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.unit.DataSize;

/** Tests that a doubtful setting stops only a new group, and keeps its meaning for one that runs. */
@ExtendWith(OutputCaptureExtension.class)
class RunningGroupSettingsTest {
    @TempDir
    static Path used;

    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path empty;

    @BeforeAll
    static void runOnce() throws IOException {
        RocksStorage.open(used, PeerId.of("a")).close();
    }

    private static PropertySource<?> member(Path data, String members) {
        return yaml("consenso: {id: a, data: '" + data + "', autopilot.members: '" + members + "'}");
    }

    private static PropertySource<?> alone(Path data) {
        return member(data, "a=" + Apps.address());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            yaml     | consenzo.engine: paxos               | consenzo.engine
            yaml     | spring.consenso.serves-clients: true | spring.consenso.serves-clients
            yaml     | consenso: text                       | consenso takes keys
            yaml     | consenso.engine: [paxos]             | no list
            yaml     | consenso.listen: [x]                 | no list
            yaml     | consenso.cluster: 1.10               | YAML reads that as 1.1
            yaml     | consenso.request-timeout: 0500       | YAML reads that as 320
            yaml     | consenso.replica.pending-max: 1.5    | no whole number
            yaml     | consenso.replica.pending-max: 1.000  | YAML reads that as 1
            yaml     | {n: 010, consenso.replica.version: '${n}'} | YAML reads that as 8
            yaml     | consenso.replica.feed-retention: 86400     | write 86400s
            file     | consenso.replica.feed-retention=2592000    | write 2592000s
            variable | CONSENSO_SESSION_TTL=86400                 | write 86400s
            yaml     | consenso.replica.feed-retention-bytes: 512 | write 512MiB
            yaml     | consenso.election-timeout: 2         | write 2s
            yaml     | consenso.shutdown-timeout: -1s       | negative
            file     | consenso.leader.roles="import"       | quotes
            file     | consenso.retired-groups=old # gone   | comment
            file     | consenso.leader.roles=${NO_SUCH}     | not set
            variable | CONSENSO_FOUNDING=false              | CONSENSO_FOUNDING
            variable | CONSENSO_TLS_ENABLED=true            | CONSENSO_TLS_ENABLED
            argument | -Dconsenso.engine=paxos              | --consenso.engine
            """)
    void onlyANewGroupRefuses(String form, String text, String message, CapturedOutput log) {
        PropertySource<?> setting = switch (form) {
            case "yaml" -> yaml(text);
            case "file" -> properties(text);
            case "variable" -> Apps.variables(Map.of(text.split("=", 2)[0], text.split("=", 2)[1]));
            default -> new SimpleCommandLinePropertySource(text);
        };

        assertThatThrownBy(() -> bind(setting, alone(empty))).hasMessageContaining(message);
        assertThat(log).doesNotContain(message);
        assertThat(bind(setting, alone(used)).engine()).isEqualTo(ConsensoProperties.Engine.RAFT);
        assertThat(log).contains(message);
        assertThat(bind(setting, yaml("consenso.client.addresses: " + Apps.address()))
                        .engine())
                .isEqualTo(ConsensoProperties.Engine.RAFT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aChangedNumberIsFoundInAFileOfWindows(String charset) throws IOException {
        String text = Character.toString(0xFEFF) + "consenso:\r\n  replica.pending-max: 10.000 # enough\r\n";
        PropertySource<?> file = new YamlPropertySourceLoader()
                .load("file", new ByteArrayResource(text.getBytes(Charset.forName(charset))))
                .getFirst();

        assertThatThrownBy(() -> bind(file, alone(empty))).hasMessageContaining("is 10.000");
        assertThat(bind(file, alone(used)).replica().pendingMax()).isEqualTo(10);
    }

    @Test
    void aNewGroupAcceptsNumbersThatMeanWhatTheySay() {
        var replica = bind(
                        yaml("consenso.replica: {version: 2.0, feed-retention: 604800000, snapshot-bytes: 512B}"),
                        alone(empty))
                .replica();

        assertThat(replica.version()).isEqualTo(2);
        assertThat(replica.feedRetention()).hasDays(7);
        assertThat(replica.snapshotBytes().toBytes()).isEqualTo(512);
    }

    @Test
    void aTimeOfPartitionsThatHasRunKeepsItsMeaning() {
        assertThat(bind(yaml("consenso.drain-timeout: 86400"), alone(used)).drainTimeout())
                .hasMillis(86_400);
    }

    @Test
    void theValuesMeanWhatBootReads() {
        ConsensoProperties bound = bind(yaml("""
                consenso:
                  cluster: 1.10
                  election-timeout: 2
                  shutdown-timeout: -1s
                  request-timeout: -5
                  replica.snapshot-bytes: -1MB
                  leader.roles: '"import"'
                """), alone(used));

        assertThat(bound.cluster()).isEqualTo("1.1");
        assertThat(List.of(bound.electionTimeout(), bound.shutdownTimeout(), bound.requestTimeout()))
                .containsExactly(Duration.ofMillis(2), Duration.ofSeconds(-1), Duration.ofMillis(-5));
        assertThat(bound.replica().snapshotBytes()).isEqualTo(DataSize.ofMegabytes(-1));
        assertThat(bound.leader().roles()).containsExactly("\"import\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "consenso.member: x",
                "consenso.request-timeout: soon",
                "consenso.serves-clients: of",
                "consenso.engine: paxo",
                "consenso.drain-timeout: 600"
            })
    void whatHasNeverHadAMeaningIsAlwaysRefused(String line) {
        assertThatThrownBy(() -> bind(yaml(line), alone(used)))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining(line.substring(0, line.indexOf(':')));
    }

    @Test
    void aNewDiskIsAcceptedIfAnotherMemberListens() throws IOException {
        PropertySource<?> setting = yaml("consenso.cluster: 1.10");
        String down = "a=" + Apps.address() + ", b=" + Apps.address();
        Files.createDirectory(empty.resolve("lost+found"));

        assertThatThrownBy(() -> bind(setting, member(empty, down))).hasMessageContaining("1.10");
        try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String members = down + ", c=127.0.0.1:" + other.getLocalPort();
            Path file = Files.writeString(empty.resolve("members"), members);
            for (PropertySource<?> member : List.of(
                    member(empty, members),
                    member(empty, "file:" + file),
                    yaml("consenso: {id: a, data: '" + empty + "', members: [" + members + "]}"))) {
                assertThat(bind(setting, member).cluster()).isEqualTo("1.1");
            }
        }
    }

    @Test
    void aCommentAfterThePathOfExistingDataIsNoNewDisk() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String members = "a=" + Apps.address() + ", b=127.0.0.1:" + other.getLocalPort();

            assertThat(apps.failure("consenso.id=a", "consenso.members=" + members, "consenso.data=" + used + " # ssd"))
                    .contains("consenso.data has a comment");
        }
    }

    @Test
    void whoeverChoosesToRunInMemoryMayShareTheFileOfTheMembers() {
        assertThat(bind(yaml("consenso: {local: true, cluster: 1.10}")).cluster())
                .isEqualTo("1.1");
    }

    @Test
    @Tag("process")
    void aMemberKeepsItsDataWithSettingsThatHaveNoEffect(CapturedOutput log) {
        List<String> member =
                List.of("consenso.id=a", "consenso.data=" + empty, "consenso.autopilot.members=a=" + Apps.address());
        List<Object> doubtful = List.of(yaml("consenso.cluster: 1.10"), "consenso.form-without=c");
        assertThat(apps.failure(Tally.class, member, "consenso.form-without=c")).contains("has no effect");
        try (var before = apps.start(Tally.class, member, "consenso.cluster=1.1")) {
            Apps.add(before, 5);
        }

        assertThat(Apps.add(apps.start(Tally.class, member, doubtful), 1)).isEqualTo(6);
        assertThat(log).contains("consenso.cluster is 1.10", "consenso.form-without has no effect");
    }

    @ImportAutoConfiguration({ConsensoAutoConfiguration.class, ShedLockAutoConfiguration.class})
    static class WithShedLock {}

    @Test
    @Tag("process")
    void locksMayBeAddedOnceAGroupThatHasLostItsBeanIsRetired() {
        List<String> member = Apps.member("a", "a=" + Apps.address(), empty);
        apps.start(Tally.class, member, "consenso.coordination.enabled=false").close();

        assertThat(apps.failure(WithShedLock.class, member)).contains("consenso.retired-groups=tally");
        var context = apps.start(WithShedLock.class, member, "consenso.retired-groups=tally");

        assertThat(List.of("coordination", "shedlock"))
                .allSatisfy(group -> assertThat(Apps.replica(context, group)).isNotNull());
    }

    @ParameterizedTest
    @Tag("process")
    @CsvSource(delimiter = '|', textBlock = """
            management.health.consenso.enabled=enabled                         | true
            management.endpoint.health.group.readiness.include=ping, consenso  | true
            management.endpoint.health.group.liveness.exclude[0]=consenso      | true
            management.endpoint.health.group.consenso.include=consenso-adapter | false
            """)
    void theHealthIndicatorStaysIfASettingAsksForIt(String property, boolean exists) {
        var context =
                apps.start("consenso.coordination.enabled=false", "management.health.defaults.enabled=false", property);

        assertThat(context.containsBean("consensoHealthIndicator")).isEqualTo(exists);
    }

    @ParameterizedTest
    @CsvSource({"010, 8", "1:30, 90", "1.000, 1", "2.500, 2"})
    void theAdviceNamesTheNumberWithWhichTheGroupHasRun(String written, int read, CapturedOutput log) {
        assertThat(bind(yaml("consenso.replica.pending-max: " + written), alone(used))
                        .replica()
                        .pendingMax())
                .isEqualTo(read);
        assertThat(log).contains("already run with this value, write " + read + ".");
    }
}
