// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static io.consenso.spring.boot.Settings.bind;
import static io.consenso.spring.boot.Settings.properties;
import static io.consenso.spring.boot.Settings.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.coordination.service.Coordination;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tests that a setting works or is named, and that the settings of other programs do no harm. */
@Tag("slow")
class MistakenSettingsTest {
    private static final String MEMBER = "consenso: {id: a, members: 'a=" + Apps.address() + "', data: /data/a}";

    @RegisterExtension
    final Apps apps = new Apps();

    /** A semicolon separates lines. */
    private static PropertySource<?> source(String form, String text) {
        String[] lines = text.split(";", -1);
        Map<String, Object> pairs = new HashMap<>();
        Arrays.stream(lines).map(line -> line.split("=", 2)).forEach(pair -> pairs.put(pair[0], pair[pair.length - 1]));
        return switch (form) {
            case "yaml" -> yaml(String.join("\n", lines));
            case "file" -> properties(String.join("\n", lines));
            case "variable" -> Apps.variables(pairs);
            case "system" -> new MapPropertySource(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, pairs);
            case "argument" -> new SimpleCommandLinePropertySource(lines);
            default -> throw new IllegalArgumentException(form);
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            yaml     | consenzo.id: b                       | consenzo.id                     | consenso.id?
            yaml     | concenso.members: [b=two:2]          | concenso.members[0]             | consenso.members?
            yaml     | consesno.tls.bundle: mine            | consesno.tls.bundle             | consenso.tls.bundle?
            yaml     | concensus.member: a=one:1,b=two:2    | concensus.member                | consenso.members?
            yaml     | consensoo.data: /data/b              | consensoo.data                  | consenso.data?
            yaml     | consensus.tls.bundle: mine           | consensus.tls.bundle            | consenso.tls.bundle?
            yaml     | spring.consenso.serves-clients: true | spring.consenso.serves-clients  | consenso.serves-clients?
            yaml     | consenso:;  id:a;  data:/data        | consenso takes keys             | colon
            yaml     | consenso.engine: [paxos]             | consenso.engine                 | no list
            file     | consenso_id=b                        | consenso_id                     | consenso.id?
            file     | consenso-client-addresses=one:1      | consenso-client-addresses       | consenso.client.addresses?
            file     | CONSENSO_ID=b                        | CONSENSO_ID                     | consenso.id?
            argument | -Dconsenso.id=b                      | -Dconsenso.id                   | --consenso.id?
            argument | other;-consenso.data=/data/b         | -consenso.data                  | --consenso.data?
            argument | consenso.id=b                        | argument consenso.id            | --consenso.id?
            variable | CONSENZO_ID=b                        | CONSENZO_ID                     | consenso.id?
            variable | CONSENSO_FOUNDING=false              | CONSENSO_FOUNDING               | consenso.autopilot.founding?
            variable | CONSENSO_NO_FOUNDING=true            | CONSENSO_NO_FOUNDING            | consenso.autopilot.founding?
            variable | CONSENSO_AUTOPILOTFOUNDING=false     | CONSENSO_AUTOPILOTFOUNDING      | consenso.autopilot.founding?
            variable | CONSENSO_REPLICA_PENDINGBYTES_MAX=1  | PENDINGBYTES_MAX                | replica.pending-bytes-max?
            variable | CONSENSO_ADDRESSES=one:1             | CONSENSO_ADDRESSES              | consenso.client.addresses?
            variable | CONSENSO_DATA_DIR=/other             | CONSENSO_DATA_DIR               | consenso.data?
            variable | CONSENSO_NODE_ID=b                   | CONSENSO_NODE_ID                | consenso.id?
            variable | CONSENSO_AUTOPILOT=dns:name          | CONSENSO_AUTOPILOT              | consenso.autopilot.members
            variable | CONSENSO_TLS=true                    | CONSENSO_TLS                    | consenso.tls.bundle
            variable | CONSENSO_TLS_ENABLED=true            | CONSENSO_TLS_ENABLED            | consenso.tls.bundle
            variable | CONSENSO_COORDINATION=off            | CONSENSO_COORDINATION           | consenso.coordination.enabled?
            variable | CONSENSO_FOUNDING=disabled           | CONSENSO_FOUNDING               | consenso.autopilot.founding?
            system   | consenso.founding=false              | consenso.founding               | consenso.autopilot.founding?
            system   | consenso.no-founding=true            | consenso.no-founding            | consenso.autopilot.founding?
            system   | consenso.serves.clients=true         | consenso.serves.clients         | consenso.serves-clients?
            yaml     | consenso.replace-lost-storage: true  | replace-lost-storage is no      | consenso replace-disk
            variable | CONSENSO_REPLACE_LOST_STORAGE=true   | REPLACE_LOST_STORAGE is no      | consenso replace-disk
            system   | consenso.replaceLostStorage=false    | replaceLostStorage is no        | consenso replace-disk
            yaml     | consenso.election-timeout: 2         | consenso.election-timeout       | write 2s, or 2ms
            variable | CONSENSO_REQUEST_TIMEOUT=60          | consenso.request-timeout        | write 60s
            file     | consenso.coordination.lease=30       | consenso.coordination.lease     | write 30s
            file     | consenso.session-ttl=600             | consenso.session-ttl            | write 600s
            file     | consenso.autopilot.interval=1        | consenso.autopilot.interval     | write 1s
            yaml     | consenso.id: no                      | consenso.id is no               | as false
            yaml     | consenso: {id: &id 010}              | consenso.id is 010              | as 8
            yaml     | consenso:;  cluster: 1.10 # old      | consenso.cluster is 1.10        | write "1.1"
            yaml     | consenso.witnesses: [se, no]         | consenso.witnesses[1] is no     | as false
            yaml     | consenso.leader.roles: on            | consenso.leader.roles is on     | as true
            yaml     | consenso.session-ttl: 1:30:00        | consenso.session-ttl is 1:30:00 | as 5400
            yaml     | consenso.request-timeout: 0500       | consenso.request-timeout        | as 320
            yaml     | consenso.replica.version: 1.5        | consenso.replica.version        | no whole number
            file     | consenso.leader.roles="import"       | consenso.leader.roles           | quotes
            file     | consenso.retired-groups='a, b'       | consenso.retired-groups         | quotes
            file     | consenso.leader.roles=import # ours  | consenso.leader.roles           | comment
            file     | consenso.leader.roles=${NO_SUCH}     | consenso.leader.roles           | not set
            """)
    void aMistakeIsNamedWithAndWithoutMembers(String form, String text, String name, String advice) {
        assertThatThrownBy(() -> bind(source(form, text)))
                .isInstanceOf(StartFailure.class)
                .hasMessageContainingAll(name, advice);
        assertThatThrownBy(() -> bind(source(form, text), yaml(MEMBER)))
                .isInstanceOf(StartFailure.class)
                .hasMessageContainingAll(name, advice);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            yaml     | consenso:;id: a;members: a=one:1 | members is not
            variable | CONSENSO_PEERS=a=one:1           | CONSENSO_PEERS
            yaml     | app.consenso.id: a               | app.consenso.id
            yaml     | concenzo.members: a=one:1        | concenzo.members
            variable | CONSENSO_INITIAL_MEMBERS=a=one:1 | CONSENSO_INITIAL_MEMBERS
            """)
    void whatLooksLikeMembersSelectsNoLocalReplicaUnlessThatIsAskedFor(String form, String text, String name) {
        assertThatThrownBy(() -> bind(source(form, text))).hasMessageContainingAll(name, "consenso.local=true");
        assertThat(bind(source(form, text), yaml("consenso.local: on")).local()).isTrue();
    }

    @Test
    void aMisspeltPrefixIsRefusedEvenIfTheLocalReplicaIsAllowed() {
        assertThatThrownBy(() -> bind(yaml("consenzo.id: a"), yaml("consenso.local: true")))
                .hasMessageContaining("consenzo.id");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            variable | CONSENSO_PORT=tcp://host:1;CONSENSO_SERVICE_PORT_MEMBERS=1;CONSENSO_PORT_1_TCP_ADDR=host
            variable | CONSENSO_MEMBERS_PORT=tcp://host:1;CONSENSO_MEMBERS_SERVICE_HOST=host;CONSENSO_DATA_SERVICE_PORT=1
            variable | CONSENSO_CLIENT_PORT=udp://host:1;CONSENSO_0_PORT_1_TCP=tcp://host:1;CONSENSO_TLS_SERVICE_HOST=host
            variable | CONSENSO_ENGINE_PORT=tcp://host:1;CONSENSO_LOCAL_SERVICE_HOST=host;CONSENSO_CLUSTER_1=a
            variable | CONSENSO_AT=one:1;CONSENSO_GROUP=g;CONSENSO_TLS=/tls;CONSENSO_TIMEOUT=5;CONSENSO=/bin/consenso
            variable | CONSENSO_HOME=/opt;CONSENSO_VERSION=0.4.0;CONSENSO_DATABASE_URL=x;CONSENSO_FOUNDING=
            variable | CONSENSO_GROUP_NAME=shop
            system   | consenso.group=shop;consenso.no-founding=false
            variable | CONSENSO_AUTOPILOT_LEAVE_TIMEOUT=1s;CONSENSO_LEADER_ROLES_0=a;CONSENSO_RETIREDGROUPS_0_=b
            system   | consenso.seed=1;consenso.seeds.percent=10;consenso.files=/tmp;consenso.version=0.4.0
            yaml     | consent.id: 1;consents.data: x;consenso-ui.id: 2;consenso2.data: x;consensus.engine: mine
            yaml     | logging.level.io.consenso.engine: debug;management.metrics.enable.consenso.leader.roles: false
            variable | CONSENSO_CLIENT_ID=shop;CONSENSO_DATA_SOURCE_URL=x;CONSENSO_CLUSTER_SIZE=3;CONSENSO_LOCAL_PORT=80
            variable | CONSENSO_ENABLED=true;CONSENSO_UI_ENABLED=false;CONSENSO_REPLICA=2;CONSENSO_HTTP_REQUEST_TIMEOUT=5s
            variable | CONSENSO_NAME=/web/consenso;CONSENSO_ENV_CONSENSO_ENGINE=paxos;CONSENSO_1_ENV_CONSENSO_CLUSTER=db
            variable | CONSENSO_FOUNDING=true;CONSENSO_NO_FOUNDING=0;CONSENSO_TLS_ENABLED=false;CONSENSO_AUTOPILOT=off
            yaml     | convenio.id: 1;bank.consejo.date: x;conselho.numbers: 2;consensi.locale: it;census.id: 3
            yaml     | consensus.request-timeout: 5s;consensus.node.connections-max: 9
            yaml     | members: a=one:1;id: 7;data: x
            yaml     | consenso:;  leader:;  tls:;  cluster: 7;  replica: {snapshot-entries: 100_000, version: 01}
            file     | consenso.engine=;consenso.serves-clients= ;consenso.request-timeout=;consenso.local=
            argument | report;--consenso.serves-clients=yes
            """)
    void harmlessSettingsAreAcceptedWithAndWithoutMembers(String form, String text) {
        assertThat(bind(source(form, text)).id()).isNull();
        assertThat(bind(source(form, text), yaml(MEMBER)).id()).isEqualTo("a");
    }

    @Test
    void aNameOfTheApplicationMayFeedAProperty() {
        var founding = source("variable", "CONSENSO_FOUNDING=false");

        assertThat(bind(founding, yaml("consenso.autopilot.founding: ${CONSENSO_FOUNDING:true}"))
                        .autopilot()
                        .founding())
                .isFalse();
        assertThatCode(() -> bind(source("variable", "CONSENSO_DATA_DIR=/data;CONSENSO_POD_ID=a"), yaml(MEMBER)))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> bind(founding, yaml("consenso.autopilot.founding: true")))
                .hasMessageContaining("CONSENSO_FOUNDING");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CONSENSO_FOUNDING=no            | consenso.autopilot.founding=false | true
            CONSENSO_NO_FOUNDING=true       | consenso.autopilot.founding=false | true
            CONSENSO_NO_FOUNDING=true       | consenso.autopilot.founding=true  | false
            CONSENSO_TLS_ENABLED=true       | consenso.tls.bundle=mine          | true
            CONSENSO_TLS_ENABLED=false      | consenso.tls.bundle=mine          | false
            CONSENSO_AUTOPILOT_ENABLED=true | consenso.autopilot.members=dns:x  | true
            CONSENSO_DATA_DIR=/data/        | consenso.data=/data/a             | true
            CONSENSO_NODE_ID=b              | consenso.client.addresses=one:1   | true
            CONSENSO_CLUSTER_NAME=shop      | consenso.cluster=other            | false
            """)
    void aVariableIsRefusedOnlyIfTheProcessWouldContradictIt(String variable, String property, boolean starts) {
        Throwable failure = catchThrowable(() -> bind(source("variable", variable), properties(property)));

        if (starts) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContaining(variable.substring(0, variable.indexOf('=')));
        }
    }

    @Test
    void aShortTimeWithoutAUnitIsMillisecondsForWhoeverChoosesToRunInMemory() {
        assertThat(bind(yaml("consenso: {local: true, request-timeout: 50}")).requestTimeout())
                .hasMillis(50);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void whatMayBeAMistakeIsLoggedWithoutItsValue(CapturedOutput log) {
        bind(source("variable", "CONSENSO_PASSWORD=secret;CONSENSO_SERVICE_HOST=host;CONSENSO_SESSION_TTL=3600"));
        bind(source("variable", "CONSENSO_ENABLED=false;CONCENZO_ENGINE=paxos"));

        assertThat(log)
                .contains("CONSENSO_PASSWORD is not a property", "consenso.session-ttl has no unit")
                .contains("CONSENSO_ENABLED is not a property", "CONCENZO_ENGINE is not a property")
                .doesNotContain("secret", "CONSENSO_SERVICE_HOST");
    }

    @Test
    void valuesThatMadeSenseInBootKeepTheirMeaning() {
        ConsensoProperties bound = bind(yaml("""
                consenso:
                  cluster: 'no '
                  election-timeout: 300
                  request-timeout: 2ms
                  shutdown-timeout: 0
                  session-ttl: 999999d
                  node.memory-bytes-max: 1GB
                  replica: {command-bytes-max: 4096, pending-bytes-max: 64KB, snapshot-entries: 1e3}
                """));

        assertThat(bound.cluster()).isEqualTo("no");
        assertThat(List.of(
                        bound.electionTimeout(), bound.requestTimeout(), bound.shutdownTimeout(), bound.sessionTtl()))
                .containsExactly(Duration.ofMillis(300), Duration.ofMillis(2), Duration.ZERO, Duration.ofDays(999_999));
        assertThat(bound.node().memoryBytesMax().toBytes()).isEqualTo(1 << 30);
        assertThat(bound.replica().commandBytesMax().toBytes()).isEqualTo(4_096);
        assertThat(bound.replica().pendingBytesMax().toBytes()).isEqualTo(65_536);
        assertThat(bound.replica().snapshotEntries()).isEqualTo(1_000);
    }

    @Test
    void theItemsOfAListMayBeVariables() {
        ConsensoProperties bound = bind(source("variable", "CONSENSO_RETIREDGROUPS_0_=a;CONSENSO_FORM_WITHOUT_0=b"));

        assertThat(bound.retiredGroups()).containsExactly("a");
        assertThat(bound.formWithout()).containsExactly("b");
    }

    @Test
    void aBlankValueSelectsTheDefault() {
        assertThat(bind(source("variable", "CONSENSO_AFFECTS_READINESS= ;CONSENSO_SESSION_TTL=;CONSENSO_ENGINE=")))
                .isEqualTo(bind());
    }

    @Test
    void aFileMayBeginWithAByteOrderMark() {
        String mark = Character.toString(0xFEFF);

        assertThat(bind(properties(mark + "consenso.id=b\r\n")).id()).isEqualTo("b");
        assertThat(bind(yaml(mark + "consenso:\r\n  id: b\r\n")).id()).isEqualTo("b");
        assertThatThrownBy(() -> bind(yaml(mark + "consenso.id: 010\r\n"))).hasMessageContaining("is 010");
    }

    @Test
    void aValueThatAnotherSourceOverridesIsNotChecked() {
        assertThat(bind(yaml("consenso.id: b"), yaml("consenso.id: no")).id()).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            consenso.data=data # of this member | consenso.data has a comment
            'consenso.data="data" '             | consenso.data has quotes
            consenso.form-without=b             | consenso.form-without has no effect
            """)
    void aMemberRefusesWhatItWouldMisread(String line, String message) {
        ConsensoProperties bound =
                bind(properties(line), yaml("consenso: {id: a, data: data, autopilot.members: 'a=one:1, b=two:2'}"));

        assertThatThrownBy(() -> Peers.of(bound, Settings::refuse)).hasMessageContaining(message);
    }

    @ConfigurationProperties("shop")
    record Shop(Duration electionTimeout) {}

    @EnableConfigurationProperties(Shop.class)
    static class WithShop {}

    @Test
    @Tag("process")
    void aStartReadsSwitchesAndTimesInThisWayButLeavesOtherPropertiesToBoot() {
        var context = apps.start(
                WithShop.class,
                "consenso.coordination.enabled=off",
                "consenso.session-ttl=1h30m",
                "shop.election-timeout=2");

        assertThat(context.getBeanNamesForType(Coordination.class)).isEmpty();
        assertThat(context.getBean(ConsensoProperties.class).sessionTtl()).hasMinutes(90);
        assertThat(context.getBean(Shop.class).electionTimeout()).hasMillis(2);
        assertThat(apps.failure("consenso.election-timeout=2")).contains("consenso.election-timeout", "2s");
        assertThat(apps.failure("consenso.coordination.enabled=of")).contains("consenso.coordination.enabled");
    }

    @ParameterizedTest
    @Tag("process")
    @CsvSource({"'', '', true", "false, '', false", "off, yes, true", "true, off, false", "'', 0, false"})
    void theHealthIndicatorFollowsItsOwnSwitchAndThenTheDefault(String defaults, String own, boolean exists) {
        var context = apps.start(
                "consenso.coordination.enabled=false",
                "management.health.defaults.enabled=" + defaults,
                "management.health.consenso.enabled=" + own);

        assertThat(context.containsBean("consensoHealthIndicator")).isEqualTo(exists);
    }
}
