// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static io.consenso.spring.boot.Settings.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.ClusterSecret;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;

/** Tests {@code consenso.secret-file} and {@code consenso.insecure}, and that no setting for TLS is ignored. */
@Tag("process")
@ExtendWith(OutputCaptureExtension.class)
class SecretTest {
    private static final String NO_COORDINATION = "consenso.coordination.enabled=false";

    @RegisterExtension
    final Apps apps = new Apps();

    private final String address = Apps.address();
    private final Path directory;
    private final Path secret;
    private final List<Object> member;
    private final List<Object> client;

    SecretTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        secret = directory.resolve("secret");
        ClusterSecret.create(secret);
        member = List.of(Tally.class, NO_COORDINATION, Apps.member("a", "a=" + address, directory));
        client = List.of(Tally.class, NO_COORDINATION, "consenso.client.addresses=" + address);
    }

    private static PropertySource<?> variable(String name, Object value) {
        return Apps.variables(Map.of(name, value.toString()));
    }

    @Test
    void aMemberWithTheSecretServesOnlyAClientWithAKey(CapturedOutput log) throws IOException {
        Path key = directory.resolve("key");
        ClusterSecret.issueClientKey(secret, key);
        var server = apps.start(member, variable("CONSENSO_SECRET_FILE", secret), "consenso.serves-clients=true");

        assertThat(Apps.add(apps.start(client, "consenso.secret-file=" + key), 2))
                .isEqualTo(2);
        assertThat(apps.start(client).getBean(Groups.class).report().details().get("problem"))
                .asString()
                .contains("No member");
        assertThat(log.getAll() + server.getBean(Groups.class).report() + server.getBean(ConsensoProperties.class))
                .contains(secret.toString())
                .doesNotContain("not a property", "consenso-secret-1", "consenso-client-1");
    }

    @Test
    void anInsecureMemberServesClientsWithAndWithoutTheSecret() {
        var server = apps.start(
                member,
                "consenso.secret-file=" + secret,
                variable("CONSENSO_INSECURE", "yes"),
                "consenso.serves-clients=true");

        assertThat(Apps.add(apps.start(client), 1)).isEqualTo(1);
        assertThat(Apps.add(apps.start(client, "consenso.secret-file=" + secret), 1))
                .isEqualTo(2);
        assertThat(server.getBean(Node.class).transport().advice())
                .singleElement()
                .asString()
                .contains("without TLS");
    }

    /** Both fail before they open a socket. */
    @Test
    void beyondLoopbackTheFailureShowsTheTwoSteps() {
        String everywhere = address.replace("127.0.0.1", "0.0.0.0");

        assertThat(apps.failure(member, "consenso.listen=" + everywhere))
                .containsSubsequence("\n1. Create a secret", "\n2. ", "consenso.secret-file", "consenso.insecure=true");
        assertThat(apps.failure(client, "consenso.client.addresses=" + everywhere))
                .containsSubsequence("\n1. Issue a key", "\n2. ", "consenso.secret-file");
    }

    static class OwnCertificates {
        @Bean
        NettyOptionsCustomizer certificates() {
            return options -> options.tls(TlsOptions.in(Path.of("tls")));
        }
    }

    @Test
    void aSecondCredentialIsRefused() {
        for (List<Object> process : List.of(member, client)) {
            assertThat(apps.failure(process, variable("CONSENSO_SECRET_FILE", secret), "consenso.tls.bundle=own"))
                    .startsWith("Both consenso.secret-file and consenso.tls.bundle");
            assertThat(apps.failure(process, OwnCertificates.class, "consenso.secret-file=" + secret))
                    .contains("NettyOptionsCustomizer replaces it");
        }
    }

    @Test
    void noFailureQuotesTheSecret(CapturedOutput log) throws IOException {
        String text = Files.readString(secret).strip();
        String random = text.substring(20, 60);

        for (String value : List.of(text, "'" + text + "'", "${" + text + "}")) {
            assertThat(apps.failure(member, "consenso.secret-file=" + value))
                    .contains("itself")
                    .doesNotContain(random);
        }
        assertThat(apps.failure(member, "consenso.secret=" + text))
                .contains("consenso.secret")
                .doesNotContain(random);
        assertThat(apps.failure(member, variable("CONSENSO_SECRET", text)))
                .contains("CONSENSO_SECRET")
                .doesNotContain(random);
        Files.writeString(secret, text + "0");
        assertThat(apps.failure(member, "consenso.secret-file=" + secret))
                .contains("damaged", "Check consenso.secret-file")
                .doesNotContain(random);
        assertThat(log).doesNotContain(random);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            variable | CONSENSO_TLS_ENABLED=true          | CONSENSO_TLS_ENABLED
            variable | CONSENSO_TLS=/etc/tls              | CONSENSO_TLS
            variable | CONSENSO_SSL_BUNDLE=own            | CONSENSO_SSL_BUNDLE
            variable | CONSENSO_SECRET_FIEL=secret        | CONSENSO_SECRET_FIEL
            variable | CONSENSO_SECURE=true               | CONSENSO_SECURE
            yaml     | consenso.tls.bundle: [own]         | consenso.tls.bundle[0]
            yaml     | consenso.secret-file: [secret]     | consenso.secret-file[0]
            yaml     | spring.consenso.tls.bundle: own    | spring.consenso.tls.bundle
            yaml     | consensus.secret-file: secret      | consensus.secret-file
            argument | -Dconsenso.secret-file=secret      | -Dconsenso.secret-file
            """)
    void anIgnoredRequestForTlsStopsEvenAGroupThatHasRun(String form, String text, String name) throws IOException {
        RocksStorage.open(directory.resolve("a"), PeerId.of("a")).close();
        PropertySource<?> setting = switch (form) {
            case "yaml" -> yaml(text);
            case "variable" -> variable(name, text.split("=", 2)[1]);
            default -> new SimpleCommandLinePropertySource(text);
        };

        for (List<Object> process : List.of(member, client)) {
            assertThat(apps.failure(process, setting)).contains(name + " has no effect, so the connections would not");
        }
    }

    @Test
    void settingsThatAgreeOrBelongToOthersAreAccepted() {
        Map<String, Object> others = Map.of(
                "CONSENSO_TLS_ENABLED",
                "false",
                "CONSENSO_TLS_SERVICE_HOST",
                "host",
                "CONSENSO_CLIENT_SECRET",
                "oauth",
                "CONSENSO_SECRET",
                "");
        apps.start(client, Apps.variables(others), "server.ssl.bundle=web", "consenso.secret-file=")
                .close();

        var variables = Apps.variables(Map.of("CONSENSO_TLS_ENABLED", "true"));
        assertThat(apps.start(member, variables, "consenso.secret-file=" + secret)
                        .getBean(Node.class)
                        .transport()
                        .authenticates())
                .isTrue();
    }
}
