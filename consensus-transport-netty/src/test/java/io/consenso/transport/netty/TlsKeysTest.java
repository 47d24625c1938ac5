// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static io.consenso.transport.netty.internal.tls.TlsSamples.authority;
import static io.consenso.transport.netty.internal.tls.TlsSamples.certificate;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.transport.netty.internal.tls.TlsSamples;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that keys from memory are checked and replaced like files. */
@ExtendWith(NoLeaks.class)
class TlsKeysTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");

    private final X509Bundle authority = authority("ours");
    private final List<X509Certificate> trusted =
            List.of(authority("other").getCertificate(), authority.getCertificate());
    private final Cluster cluster = new Cluster(List.of(A, B));
    private final LogCapture log = new LogCapture();

    TlsKeysTest() throws Exception {}

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    private TlsKeys keys(X509Bundle own) {
        return TlsKeys.mutual(
                trusted, own.getCertificatePathList(), own.getKeyPair().getPrivate());
    }

    private TlsKeys issue(CertificateBuilder certificate) throws Exception {
        return keys(certificate.buildIssuedBy(authority));
    }

    private NettyTransport start(PeerId id, Callable<TlsKeys> keys) throws IOException {
        return cluster.start(id, options -> options.toBuilder().tlsKeys(keys).build());
    }

    private void awaitWarning(String self, String text) {
        Await.sure(text, () -> log.warnings(self).stream().anyMatch(line -> line.contains(text)));
    }

    private void assertRefused(String cause, Callable<TlsKeys> keys) {
        assertThatThrownBy(() -> start(A, keys))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("cannot use TLS with the supplied keys: " + cause);
    }

    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp256", "ed25519"})
    void connectsToAMemberWithFiles(CertificateBuilder.Algorithm algorithm, @TempDir Path directory) throws Exception {
        X509Bundle ofB = certificate("member:b").buildIssuedBy(authority);
        Files.writeString(directory.resolve("ca.crt"), authority.getCertificatePEM());
        Files.writeString(directory.resolve("tls.crt"), ofB.getCertificatePEM() + ofB.getPrivateKeyPEM());
        X509Bundle issuer = new CertificateBuilder()
                .subject("CN=issuer")
                .setIsCertificateAuthority(true)
                .buildIssuedBy(authority);
        TlsKeys ofA = keys(certificate("member:a").algorithm(algorithm).buildIssuedBy(issuer));

        start(A, () -> ofA);
        cluster.start(
                B, options -> options.toBuilder().tls(TlsOptions.in(directory)).build());

        cluster.awaitConnected();
    }

    @Test
    void refusesToStartWithUnusableKeys() throws Exception {
        Instant past = Instant.now().minus(1, HOURS);
        List<X509Certificate> chain =
                certificate("member:a").buildIssuedBy(authority).getCertificatePathList();
        var otherKey = authority("third").getKeyPair().getPrivate();

        assertRefused("the certificate lacks the URI consenso:member:a", () -> issue(certificate("member:b")));
        assertRefused(
                "the certificate has expired",
                () -> issue(certificate("member:a").notAfter(past)));
        assertRefused("the key does not belong", () -> TlsKeys.mutual(trusted, chain, otherKey));
        assertRefused("there is no certificate of an authority", () -> TlsKeys.mutual(List.of(), chain, otherKey));
        assertRefused("there is no certificate of this process", () -> TlsKeys.mutual(trusted, List.of(), otherKey));
        assertRefused("a member needs a certificate and a key", () -> TlsKeys.anonymous(trusted));
        assertRefused("their source has returned null", () -> null);
        assertRefused("the vault is sealed", () -> {
            throw new IOException("the vault is sealed");
        });
    }

    @Test
    @Tag("process")
    void keepsThePreviousKeysUntilUsableOnesCome() throws Exception {
        Instant end = Instant.now().plus(2, HOURS).truncatedTo(SECONDS);
        AtomicReference<TlsKeys> ofA =
                new AtomicReference<>(keys(certificate("member:a").notAfter(end).buildIssuedBy(authority("theirs"))));
        TlsKeys ofB = issue(certificate("member:b"));
        NettyTransport member = start(A, ofA::get);
        start(B, () -> ofB);
        awaitWarning("a", "a has no certificate from a trusted authority");

        ofA.set(issue(certificate("member:c")));
        awaitWarning("a", "lacks the URI consenso:member:a; the previous keys stay in use");
        assertThat(member.certificateExpiry()).contains(end);

        ofA.set(issue(certificate("member:a").notAfter(end.plus(1, HOURS))));
        cluster.awaitConnected();
        assertThat(member.certificateExpiry()).contains(end.plus(1, HOURS));
    }

    @Test
    void aSourceThatIsInterruptedAtTheStartLeavesTheInterrupt() {
        assertThatThrownBy(() -> start(A, () -> {
                    throw new InterruptedException();
                }))
                .isInstanceOf(IOException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    @Tag("process")
    void aSourceThatThrowsAndThenBlocksDelaysNeitherConnectionsNorTheEnd() throws Exception {
        TlsKeys ofA = issue(certificate("member:a"));
        TlsKeys ofB = issue(certificate("member:b"));
        AtomicInteger calls = new AtomicInteger();
        CountDownLatch interrupted = new CountDownLatch(1);
        NettyTransport member = start(A, () -> {
            int call = calls.incrementAndGet();
            if (call == 2) {
                throw new NoClassDefFoundError("vault/Client");
            } else if (call > 2) {
                try {
                    new CountDownLatch(1).await();
                } finally {
                    interrupted.countDown();
                }
            }
            return ofA;
        });
        Await.sure("blocked", () -> calls.get() == 3);

        start(B, () -> ofB);
        cluster.awaitConnected();
        member.close();

        Await.sure("interrupted", () -> interrupted.getCount() == 0);
        assertThat(calls).hasValue(3);
        assertThat(log.warnings("a")).anyMatch(line -> line.contains("vault/Client; the previous keys stay in use"));
    }

    @Test
    @Tag("process")
    void acceptsAnonymousClientsOnlyIfTheKeysSaySo() throws Exception {
        AtomicReference<TlsKeys> ofA = new AtomicReference<>(issue(certificate("member:a")));
        NettyOptions anonymous = NettyOptions.client(start(A, ofA::get).address())
                .idleTimeout(Duration.ofMinutes(1))
                .tlsKeys(() -> TlsKeys.anonymous(trusted))
                .build();
        try (NettyTransport client = NettyTransport.bind(anonymous)) {
            awaitWarning(client.self().value(), "has no certificate from a trusted authority");

            ofA.set(ofA.get().withAnonymousClients());

            Await.sure("connected", () -> client.isConnected(PeerId.of("address.1")));
        }
    }

    @Test
    void theLastSourceCounts() {
        TlsOptions files = TlsOptions.in(Path.of("tls"));
        NettyOptions.Builder builder = TlsSamples.ofMember(files).tlsKeys(() -> TlsKeys.anonymous(trusted));

        assertThat(builder.build().tls()).isEmpty();
        assertThat(builder.build().usesTls()).isTrue();
        assertThat(builder.tls(files).build().tlsKeys()).isEmpty();
    }
}
