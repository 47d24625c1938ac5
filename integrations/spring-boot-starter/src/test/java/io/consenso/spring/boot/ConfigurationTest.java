// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.transport.netty.DnsMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tests the properties, and the failures that need no disk. */
class ConfigurationTest {
    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            consenso.member=x                          | consenso.member is not a property of Consenso. Did you mean consenso.members?
            consenso.autopilot.foundnig=false          | Did you mean consenso.autopilot.founding?
            consenso.serves.clients=true               | Did you mean consenso.serves-clients?
            consenso.lease=5s                          | Did you mean consenso.coordination.lease?
            consenso.tls=true                          | consenso.tls.bundle
            consenso.members.a=one:7000                | consenso.members takes a value or a list
            consenso.colour=red                        | consenso.colour is not a property
            consenso.id=c                              | consenso.id names 'c', which is not among consenso.members [a, b]
            consenso.id=a b                            | consenso.id is invalid
            consenso.id=${NO_SUCH_NAME}                | that variable is not set
            consenso.data=${NO_SUCH_NAME}/data         | that variable is not set
            consenso.data='/data'                      | has quotes
            consenso.members=a=127.0.0.1               | consenso.members is invalid: the port is missing
            consenso.members=file:members.txt          | Set consenso.autopilot.members instead
            consenso.autopilot.members=file:members    | Both consenso.members and consenso.autopilot
            consenso.witnesses=z                       | consenso.witnesses names 'z'
            consenso.replica.preferred-leaders=z       | consenso.replica.preferred-leaders names 'z'
            consenso.listen=7000                       | consenso.listen is invalid
            consenso.cluster=my cluster                | consenso.cluster is invalid
            consenso.election-timeout=0s               | consenso.election-timeout is invalid
            consenso.request-timeout=-1s               | consenso.request-timeout is invalid
            consenso.request-timeout=0s                | requestTimeout must be positive
            consenso.node.memory-bytes-max=1KB         | consenso.node is invalid
            consenso.node.state-memory-bytes=1KB       | stateMemoryBytes must be at least
            consenso.node.state-files-max=0            | stateFilesMax must be at least
            consenso.coordination.lease=1ms            | consenso.coordination.lease is invalid
            consenso.tls.bundle=any                    | would not be encrypted
            consenso.client.addresses=a=127.0.0.1:7000 | consenso.client.addresses is invalid: leave out the id
            """)
    void aWrongPropertyIsNamedBeforeAnythingIsOpened(String property, String message) {
        String members = "a=" + Apps.address() + ", b=" + Apps.address();

        assertThat(apps.failure(Tally.class, Apps.member("a", members, directory), property))
                .contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            consenso.id=a                          | consenso.members, consenso.data.
            consenso.members=a=127.0.0.1:7000      | consenso.id, consenso.data.
            consenso.members[0]=a=127.0.0.1:7000   | consenso.id, consenso.data.
            consenso.data=data                     | consenso.id, consenso.members.
            consenso.autopilot.members=file:wanted | consenso.id, consenso.data.
            consenso.members=                      | consenso.id, consenso.members, consenso.data.
            consenso.client.addresses=             | consenso.id, consenso.members, consenso.data.
            """)
    void aPartOfTheConfigurationNeverMeansLocal(String property, String missing) {
        assertThat(apps.failure(Tally.class, property, "consenso.local=true")).contains("Missing or blank: " + missing);
    }

    @Test
    void theLocalReplicaIsRefusedWhereProductionIsLikely() {
        var pod = Apps.variables(
                Map.of("KUBERNETES_SERVICE_HOST", "kubernetes.invalid", "KUBERNETES_SERVICE_PORT", "443"));

        assertThat(apps.failure(pod)).contains("runs on KUBERNETES", "hold every lock", "consenso.local=true");
        assertThat(apps.failure("spring.profiles.active=prod")).contains("a profile for production");
        assertThat(apps.failure("consenso.local=false")).contains("consenso.local is false");
        assertThat(Apps.add(apps.start(Tally.class, pod, "consenso.local=true"), 1))
                .isEqualTo(1);
    }

    @Test
    void aConfigurationUnderAnotherPrefixNeverMeansLocal() {
        assertThat(apps.failure("spring.consenso.members[0]=a=one:1"))
                .contains("spring.consenso.members[0]", "consenso.members");
        assertThat(apps.failure("consensus.client.addresses=one:1"))
                .contains("consensus.client.addresses", "consenso.client.addresses");
        assertThat(apps.failure(Apps.variables(Map.of("CONSENSUS_AUTOPILOT_MEMBERS", "file:wanted"))))
                .contains("consenso.autopilot.members");
        assertThat(Apps.add(apps.start(Tally.class, "consensus.members=mine", "consenso.local=true"), 1))
                .isEqualTo(1);
        assertThat(Apps.add(apps.start(Tally.class, "team.members=mine", "logging.level.io.consenso.client=warn"), 1))
                .isEqualTo(1);
    }

    @Test
    void variablesOfKubernetesAndOfTheCommandAreIgnoredButMisspeltOnesAreNot() {
        var foreign = Apps.variables(Map.of(
                "CONSENSO_PORT", "tcp://consenso.invalid:7000",
                "CONSENSO_PORT_7000_TCP_PORT", "7000",
                "CONSENSO_SERVICE_HOST", "consenso.invalid",
                "CONSENSO_CLIENT_PORT", "tcp://consenso.invalid:7000",
                "CONSENSO_TLS", "/etc/tls",
                "CONSENSO_AT", "consenso.invalid:7000",
                "CONSENSO_SERVES_CLIENTS", "true",
                "CONSENSO_SESSIONTTL", "2h"));
        ConsensoProperties bound = apps.start(foreign).getBean(ConsensoProperties.class);

        assertThat(bound.servesClients()).isTrue();
        assertThat(bound.sessionTtl()).hasHours(2);
        assertThat(apps.failure(Apps.variables(Map.of("CONSENSO_MEMBER", "x"))))
                .contains("CONSENSO_MEMBER is not", "consenso.members?");
    }

    @Test
    void membersMayBeATextAListABlockOrVariables() {
        List<PropertySource<?>> forms = List.of(
                properties(Map.of("consenso.members", "a=one:1, b=two:2,")),
                properties(Map.of("consenso.members", "a=one:1\nb=two:2\n")),
                properties(Map.of("consenso.members[0]", "a=one:1", "consenso.members[1]", "b=two:2")),
                Apps.variables(Map.of("CONSENSO_MEMBERS", "a=one:1,b=two:2")),
                Apps.variables(Map.of("CONSENSO_MEMBERS_0", "a=one:1", "CONSENSO_MEMBERS_1", "b=two:2")));
        for (PropertySource<?> form : forms) {
            Peers peers = Peers.of(
                    bind(form, Map.of("consenso.id", "${NAME_OF_HOST}", "NAME_OF_HOST", "b", "consenso.data", "data")),
                    Settings::refuse);

            assertThat(peers.self()).isEqualTo(PeerId.of("b"));
            assertThat(Addresses.formatPeers(peers.addresses())).isEqualTo("a=one:1,b=two:2");
        }
    }

    @Test
    void theAutopilotTakesEachKindOfSource() throws IOException {
        Path file = Files.writeString(directory.resolve("members"), "a=one:1\n");

        assertThat(autopilot("b=two:2, a=one:1", "").addresses()).isEqualTo(Addresses.parsePeers("a=one:1"));
        assertThat(autopilot("file:" + file, "one:1").wanted().orElseThrow().read())
                .containsOnlyKeys(PeerId.of("a"));
        assertThat(autopilot("dns:_tally._tcp.example.invalid", "one:1").wanted())
                .containsInstanceOf(DnsMembers.class);
        assertThatThrownBy(() -> autopilot("statefulset:No Name", "one:1"))
                .hasMessageContaining("consenso.autopilot.members is invalid");
        assertThatThrownBy(() -> autopilot("http:one", "one:1"))
                .hasMessageContaining("file:PATH, dns:NAME or statefulset:NAME");
        assertThatThrownBy(() -> autopilot("file:" + file, "")).hasMessageContaining("set consenso.autopilot.address");
    }

    @Test
    @Tag("long")
    void anyTextGivesMembersOrAClearFailure() {
        List<String> pieces = List.of(
                "a", "b", "=", ":", ",", " ", "\n", "#", "[", "]", "~", "\0", "7000", "one", "a=one:1", "file:", "dns:",
                "${", "\uFEFF");
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            String text = random.ints(random.nextInt(7), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            String key = i % 2 == 0 ? "consenso.members" : "consenso.autopilot.members";
            String address = i % 4 == 1 ? "one:1" : "";
            Binder binder = new Binder(new MapConfigurationPropertySource(Map.of(
                    key, text, "consenso.id", "a", "consenso.data", "data", "consenso.autopilot.address", address)));
            Throwable thrown = catchThrowable(
                    () -> Peers.of(binder.bindOrCreate("consenso", ConsensoProperties.class), Settings::refuse));
            if (thrown != null) {
                assertThat(thrown).as(text).isInstanceOf(StartFailure.class).hasMessageContaining("consenso.");
            }
        }
    }

    @Test
    void aSectionWhoseKeysAreCommentedOutIsAccepted() {
        assertThat(Apps.add(apps.start(Tally.class, "consenso=", "consenso.client=", "consenso.autopilot="), 1))
                .isEqualTo(1);
    }

    private static Peers autopilot(String source, String address) {
        return Peers.of(
                bind(
                        properties(Map.of("consenso.autopilot.members", source, "consenso.autopilot.address", address)),
                        Map.of("consenso.id", "a", "consenso.data", "data")),
                Settings::refuse);
    }

    private static MapPropertySource properties(Map<String, Object> values) {
        return new MapPropertySource("first", values);
    }

    private static ConsensoProperties bind(PropertySource<?> first, Map<String, Object> more) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(first);
        environment.getPropertySources().addLast(new MapPropertySource("more", more));
        PropertyNames.check(Setting.allOf(environment), Settings::refuse);
        return Binder.get(environment).bindOrCreate("consenso", ConsensoProperties.class);
    }

    @Test
    void theDefaultsAreThoseOfTheLibrary() {
        ConsensoProperties defaults = bind(properties(Map.of()), Map.of());
        ConsensoProperties.Client client = defaults.client();

        assertThat(new ReplicaSettings(defaults, null, null, null).options())
                .usingRecursiveComparison()
                .isEqualTo(ReplicaOptions.defaults());
        assertThat(defaults.autopilot().options()).isEqualTo(AutopilotOptions.defaults());
        assertThat(defaults.electionTimeout()).isEqualTo(RaftOptions.defaults().electionTimeout());
        assertThat(defaults.coordination().lease()).isEqualTo(CoordinationOptions.LEASE);
        assertThat(new ClientOptions(
                        defaults.requestTimeout(),
                        defaults.sessionTtl(),
                        client.pendingMax(),
                        client.pendingBytesMax().toBytes()))
                .isEqualTo(ClientOptions.defaults());
    }

    @Test
    void theMetadataAndTheReferenceDescribeEachProperty() throws IOException {
        String json = Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));
        String page = Files.readString(Path.of("../../docs/reference/spring-boot-reference.md"));

        assertThat(PropertyNames.all())
                .contains("consenso.id", "consenso.autopilot.leave-timeout")
                .allSatisfy(key -> {
                    assertThat(json)
                            .containsPattern("\"name\": \"" + Pattern.quote(key) + "\",[^{}]*\"description\": \"[A-Z]");
                    assertThat(page).contains("| `" + key.substring("consenso.".length()) + "` |");
                });
        assertThat(json).containsPattern("\"name\": \"consenso.engine\",[^{}]*\"defaultValue\": \"raft\"");
    }
}
