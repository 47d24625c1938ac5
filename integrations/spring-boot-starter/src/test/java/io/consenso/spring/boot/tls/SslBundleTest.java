// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.GroupCalls;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.runtime.Node;
import io.consenso.tests.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Starts applications with the certificates of {@code examples/certificates}, which needs OpenSSL. */
@Tag("process")
@ExtendWith(OutputCaptureExtension.class)
class SslBundleTest {
    private static final String PEM = "spring.ssl.bundle.pem.own.";
    private static final String JKS = "spring.ssl.bundle.jks.own.";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path directory;
    private final String address;
    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Echo echo() {
            return new Echo();
        }
    }

    static final class Echo extends TypedStateMachine<Bytes, Bytes, Bytes, Bytes> {
        Echo() {
            super(Schema.of(Codec.BYTES, Codec.BYTES));
        }

        @Override
        protected Bytes apply(Bytes command, CommandContext<Bytes, Bytes> context) {
            return command;
        }

        @Override
        protected Bytes answer(Bytes query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.EMPTY::writeTo;
        }

        @Override
        public void restore(InputStream in) {}
    }

    SslBundleTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        address = "127.0.0.1:" + FreePorts.next();
        issue("ours");
    }

    @AfterEach
    void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
    }

    private void issue(String authority) throws Exception {
        Process script = new ProcessBuilder(
                        "../../examples/certificates",
                        directory.resolve(authority).toString(),
                        "a",
                        "client")
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).as(output).isZero();
    }

    private List<String> pem(String owner) {
        Path files = directory.resolve(owner);
        return List.of(
                "consenso.tls.bundle=own",
                PEM + "truststore.certificate=" + files.resolve("ca.crt"),
                PEM + "keystore.certificate=" + files.resolve("tls.crt"),
                PEM + "keystore.private-key=" + files.resolve("tls.key"));
    }

    /** Returns a bundle whose keystore has the keys "a" and "client", with a password of their own. */
    private List<String> stores(String type) throws Exception {
        KeyStore keys = KeyStore.getInstance(type);
        keys.load(null, null);
        for (String owner : List.of("a", "client")) {
            X509Certificate[] chain = {certificate("ours/" + owner + "/tls.crt")};
            PemContent key = PemContent.load(directory.resolve("ours/" + owner + "/tls.key"));
            keys.setKeyEntry(owner, key.getPrivateKey(), "of-key".toCharArray(), chain);
        }
        KeyStore trust = KeyStore.getInstance(type);
        trust.load(null, null);
        trust.setCertificateEntry("ours", certificate("ours/ca.crt"));
        List<String> properties =
                new ArrayList<>(List.of("consenso.tls.bundle=own", JKS + "key.alias=a", JKS + "key.password=of-key"));
        for (String name : List.of("keystore", "truststore")) {
            try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
                (name.equals("keystore") ? keys : trust).store(out, "of-store".toCharArray());
            }
            properties.add(JKS + name + ".location=" + directory.resolve(name).toUri());
            properties.add(JKS + name + ".type=" + type);
            properties.add(JKS + name + ".password=of-store");
        }
        return properties;
    }

    private X509Certificate certificate(String file) throws IOException {
        return PemContent.load(directory.resolve(file)).getCertificates().getFirst();
    }

    /** Later properties replace earlier ones. */
    private ConfigurableApplicationContext start(List<String> role, List<String> bundle, String... more) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(Stream.of(role, bundle, List.of(more))
                        .flatMap(List::stream)
                        .toArray(String[]::new))
                .run();
        contexts.add(0, context);
        return context;
    }

    private ConfigurableApplicationContext member(List<String> bundle, String... more) {
        return start(
                List.of(
                        "consenso.id=a",
                        "consenso.members=a=" + address,
                        "consenso.data=" + directory.resolve("data"),
                        "consenso.serves-clients=true"),
                bundle,
                more);
    }

    private GroupCalls client(List<String> bundle, String... more) {
        return start(
                        List.of("consenso.client.addresses=" + address, "consenso.coordination.enabled=false"),
                        bundle,
                        more)
                .getBean(GroupCalls.class);
    }

    private static void awaitEcho(GroupCalls group) {
        Bytes hello = Bytes.ofUtf8("hello");
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> group.propose(hello).get(), hello::equals);
    }

    private static void awaitOutput(CapturedOutput output, String text) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(output.getAll()).contains(text));
    }

    @Test
    void servesOnlyClientsWithACertificate(CapturedOutput output) throws Exception {
        Node node = member(pem("ours/a")).getBean(Node.class);

        assertThat(node.certificateExpiry())
                .contains(certificate("ours/a/tls.crt").getNotAfter().toInstant());
        awaitEcho(client(pem("ours/client")));
        client(pem("ours/client").subList(0, 2));
        awaitOutput(output, "has no certificate from a trusted authority");
        client(List.of());
        awaitOutput(output, "the other side refused: it requires TLS");
    }

    @Test
    void servesAnonymousClientsIfAsked() {
        member(pem("ours/a"), "consenso.tls.anonymous-clients=true");

        awaitEcho(client(pem("ours/client").subList(0, 2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    @Tag("long")
    void takesTheKeyWithTheAliasFromAStore(String type) throws Exception {
        member(stores(type));

        awaitEcho(client(pem("ours/client")));
    }

    @Test
    void changesItsAuthorityWithoutARestart(CapturedOutput output) throws Exception {
        member(pem("ours/a"), PEM + "reload-on-update=true", "spring.ssl.bundle.watch.file.quiet-period=100ms");
        issue("next");
        GroupCalls client = client(pem("next/client"));
        awaitOutput(output, "Path does not chain with any of the trust anchors");

        replace("tls.key");
        awaitOutput(output, "the previous keys stay in use");
        replace("tls.crt");
        replace("ca.crt");

        awaitEcho(client);
        assertThat(output.getAll()).doesNotContain("doesn't support SSL reloading");
    }

    private void replace(String file) throws IOException {
        Files.move(
                directory.resolve("next/a/" + file),
                directory.resolve("ours/a/" + file),
                StandardCopyOption.ATOMIC_MOVE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            consenso.tls.bundle=other | There are: own
            consenso.tls.bundle=false | There are: own
            consenso.tls.bundle=      | There are: own
            spring.ssl.bundle.jks.own.key.alias=client | 'own': the certificate lacks the URI consenso:member:a
            spring.ssl.bundle.jks.own.key.alias=b      | 'own': key.alias must be one of [a, client], not b
            spring.ssl.bundle.jks.own.key.alias=       | 'own': key.alias must be one of [a, client]
            spring.ssl.bundle.jks.own.key.password=bad | 'own': the password of the key a is wrong
            spring.ssl.bundle.jks.own.keystore.password=bad | Password verification failed
            spring.ssl.bundle.jks.own.keystore.location=file:absent | absent
            spring.autoconfigure.exclude=org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration | no SSL bundles
            spring.autoconfigure.exclude=io.consenso.spring.boot.tls.TlsAutoConfiguration | consenso.tls.bundle
            """)
    void explainsAWrongProperty(String property, String reason, CapturedOutput output) throws Exception {
        assertFailure(output, reason, stores("JKS"), property);
    }

    @Test
    void doesNotFallBackOnTheAuthoritiesOfTheJvm(CapturedOutput output) {
        assertFailure(output, "the bundle has no truststore", pem("ours/a").subList(2, 4), "consenso.tls.bundle=own");
    }

    @Test
    void aMemberNeedsAKey(CapturedOutput output) {
        assertFailure(
                output, "a member needs a certificate and a key", pem("ours/a").subList(0, 2));
    }

    @Test
    void anonymousClientsNeedTls(CapturedOutput output) {
        assertFailure(output, "Set consenso.tls.bundle too", List.of("consenso.tls.anonymous-clients=true"));
    }

    private void assertFailure(CapturedOutput output, String reason, List<String> bundle, String... more) {
        assertThatThrownBy(() -> member(bundle, more)).isInstanceOf(RuntimeException.class);
        assertThat(output.getAll()).containsSubsequence("APPLICATION FAILED TO START", reason);
    }
}
