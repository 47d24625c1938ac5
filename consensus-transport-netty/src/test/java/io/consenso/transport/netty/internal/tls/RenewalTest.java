// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static io.consenso.transport.netty.internal.tls.TlsSamples.authority;
import static io.consenso.transport.netty.internal.tls.TlsSamples.certificate;
import static io.netty.pkitesting.CertificateBuilder.ExtendedKeyUsage.PKIX_KP_CLIENT_AUTH;
import static io.netty.pkitesting.CertificateBuilder.ExtendedKeyUsage.PKIX_KP_SERVER_AUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.LogCapture;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.ExtendedKeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which certificate a process uses after a change of its files. Each has another expiry, which identifies it. */
class RenewalTest {
    private static final String KEPT = "the previous certificate stays in use";

    private final Path directory;
    private final X509Bundle ours = authority("ours");
    private final X509Bundle next = authority("next");
    private final LogCapture log = new LogCapture();
    private int days;
    private NettyOptions options;
    private Tls tls;

    RenewalTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        options = TlsSamples.ofMember(TlsOptions.in(directory)).build();
        trust(ours);
    }

    @AfterEach
    void close() {
        tls.close();
        log.close();
    }

    private CertificateBuilder member(ExtendedKeyUsage... uses) throws Exception {
        CertificateBuilder builder =
                certificate("member:a").notAfter(Instant.now().plus(Duration.ofDays(++days)));
        Stream.of(uses).forEach(builder::addExtendedKeyUsage);
        return builder;
    }

    private void trust(X509Bundle... authorities) throws IOException {
        Files.writeString(
                directory.resolve("ca.crt"),
                Stream.of(authorities).map(X509Bundle::getCertificatePEM).collect(Collectors.joining()));
    }

    private X509Bundle write(X509Bundle own) throws IOException {
        Files.writeString(directory.resolve("tls.crt"), own.getCertificatePEM());
        Files.writeString(directory.resolve("tls.key"), own.getPrivateKeyPEM());
        return own;
    }

    private X509Bundle start(X509Bundle own) throws IOException {
        write(own);
        tls = new Tls(options, TlsSamples.source(options), new RateLimitedLog(options.self()));
        return own;
    }

    private void assertUsesAfterReload(X509Bundle own) {
        tls.reload(Runnable::run);
        assertThat(tls.expiry()).contains(own.getCertificate().getNotAfter().toInstant());
    }

    private void append(String file, String content) throws IOException {
        Files.writeString(directory.resolve(file), content, StandardOpenOption.APPEND);
    }

    private X509Bundle append(X509Bundle own) throws IOException {
        append("tls.crt", own.getCertificatePEM());
        append("tls.key", own.getPrivateKeyPEM());
        return own;
    }

    @Test
    void anAppendedRenewalIsUsedAtOnceWithTheSameKeyOrANewOne() throws Exception {
        X509Bundle former = start(member().buildIssuedBy(ours));
        X509Bundle sameKey = member().publicKey(former.getKeyPair().getPublic()).buildIssuedBy(ours);

        append("tls.crt", sameKey.getCertificatePEM());
        assertUsesAfterReload(sameKey);
        assertUsesAfterReload(append(member().buildIssuedBy(ours)));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void ofSeveralCertificatesOneIsUsedThatTheMembersAccept() throws Exception {
        X509Bundle accepted = start(member().buildIssuedBy(ours));
        X509Bundle later = append(member().buildIssuedBy(next));
        append(certificate("member:b")
                .notAfter(Instant.now().plus(Duration.ofDays(100)))
                .buildIssuedBy(ours));
        assertUsesAfterReload(accepted);

        trust(next);
        assertUsesAfterReload(later);
    }

    @Test
    @Tag("process")
    void aRenewalIsUsedWhenItBecomesValid() throws Exception {
        X509Bundle former = start(member().buildIssuedBy(ours));
        Instant begin = Instant.now().plusSeconds(4);
        X509Bundle renewed = append(member().notBefore(begin).buildIssuedBy(ours));
        assertUsesAfterReload(former);

        Await.sure("it is valid", () -> Instant.now().isAfter(begin));

        assertUsesAfterReload(renewed);
    }

    @Test
    void anExpiredIssuerCountsOnlyIfTheChainNeedsIt() throws Exception {
        Instant past = Instant.now().minus(Duration.ofDays(1));
        CertificateBuilder issuer = new CertificateBuilder()
                .subject("CN=issuer")
                .setIsCertificateAuthority(true)
                .notBefore(past.minus(Duration.ofDays(1)));
        X509Bundle current =
                issuer.copy().notAfter(Instant.now().plus(Duration.ofDays(100))).buildIssuedBy(ours);
        X509Bundle expired = issuer.notAfter(past)
                .publicKey(current.getKeyPair().getPublic())
                .buildIssuedBy(ours);
        X509Bundle own = start(member().buildIssuedBy(current));

        append("tls.crt", expired.getCertificatePEM());
        assertUsesAfterReload(expired);
        append("tls.crt", current.getCertificatePEM());
        assertUsesAfterReload(own);
        assertThat(tls.context().identity().orElseThrow().chain())
                .containsExactly(own.getCertificate(), current.getCertificate());
    }

    private List<String> warnings() {
        return log.warnings(options.self().value());
    }

    @ParameterizedTest
    @EnumSource(names = {"PKIX_KP_SERVER_AUTH", "PKIX_KP_CLIENT_AUTH"})
    void aRenewalWithOnlyOneUseWaitsUntilItIsCorrected(ExtendedKeyUsage only) throws Exception {
        X509Bundle former = start(member().buildIssuedBy(ours));
        write(member(only).buildIssuedBy(ours));

        assertUsesAfterReload(former);
        assertUsesAfterReload(former);
        String missing = only == PKIX_KP_SERVER_AUTH ? "clientAuth" : "serverAuth";
        assertThat(warnings()).singleElement().asString().contains("tls.crt", "usage " + missing, KEPT);
        assertThat(tls.problem()).get().asString().contains("usage " + missing, KEPT);

        assertUsesAfterReload(
                write(member(PKIX_KP_SERVER_AUTH, PKIX_KP_CLIENT_AUTH).buildIssuedBy(ours)));
        assertThat(warnings()).hasSize(1);
        assertThat(tls.problem()).isEmpty();
    }

    @Test
    void aCertificateThatArrivesBeforeItsAuthorityWaitsForIt() throws Exception {
        X509Bundle former = start(member().buildIssuedBy(ours));
        X509Bundle renewed = write(member().buildIssuedBy(next));

        assertUsesAfterReload(former);
        assertThat(warnings()).singleElement().asString().contains("ca.crt", KEPT);

        trust(next);
        assertUsesAfterReload(renewed);
    }

    @Test
    void aCertificateWithoutItsIntermediateWaitsForIt() throws Exception {
        X509Bundle intermediate = new CertificateBuilder()
                .subject("CN=intermediate")
                .notAfter(Instant.now().plus(Duration.ofDays(100)))
                .setIsCertificateAuthority(true)
                .buildIssuedBy(ours);
        X509Bundle former = start(member().buildIssuedBy(ours));
        X509Bundle renewed = write(member().buildIssuedBy(intermediate));
        assertUsesAfterReload(former);

        Files.writeString(directory.resolve("tls.crt"), renewed.getCertificatePEM() + intermediate.getCertificatePEM());
        assertUsesAfterReload(renewed);
    }

    @Test
    void eachStepOfARotationOfTheAuthorityIsSilent() throws Exception {
        X509Bundle former = start(member().buildIssuedBy(ours));

        trust(ours, next);
        assertUsesAfterReload(former);
        X509Bundle renewed = write(member().buildIssuedBy(next));
        assertUsesAfterReload(renewed);
        trust(next);
        assertUsesAfterReload(renewed);

        assertThat(warnings()).isEmpty();
    }

    @Test
    void theRemovalOfTheOwnAuthorityTakesEffectWithAWarning() throws Exception {
        X509Bundle former = start(member().buildIssuedBy(ours));

        trust(next);
        assertUsesAfterReload(former);

        assertThat(warnings()).singleElement().asString().contains("ca.crt").doesNotContain(KEPT);
        assertRefuses(former);
        assertUsesAfterReload(write(member().buildIssuedBy(next)));
    }

    @Test
    void theAuthoritiesChangeWhileARenewalWaits() throws Exception {
        trust(ours, next);
        X509Bundle former = start(member().buildIssuedBy(ours));

        write(member(PKIX_KP_SERVER_AUTH).buildIssuedBy(ours));
        trust(ours);

        assertUsesAfterReload(former);
        assertRefuses(member().buildIssuedBy(next));
    }

    private void assertRefuses(X509Bundle peer) {
        assertThatThrownBy(() -> tls.context().check(List.of(peer.getCertificate()), false))
                .isInstanceOf(CertificateException.class);
    }

    /** The peers may trust other authorities than this member, or may be the ones that dial. */
    @Test
    void aStartOnlyWarnsAndASimilarRenewalIsUsed() throws Exception {
        start(member(PKIX_KP_SERVER_AUTH).buildIssuedBy(ours));
        assertThat(warnings()).singleElement().asString().contains("usage clientAuth");

        assertUsesAfterReload(write(member(PKIX_KP_SERVER_AUTH).buildIssuedBy(ours)));
        assertThat(warnings()).hasSize(2).noneMatch(line -> line.contains(KEPT));
    }

    @Test
    void aMemberThatDoesNotTrustItsOwnAuthorityRenews() throws Exception {
        start(member().buildIssuedBy(next));

        assertUsesAfterReload(write(member().buildIssuedBy(next)));
    }

    @Test
    @Tag("process")
    void aWaitingRenewalReplacesACertificateThatHasExpired() throws Exception {
        Instant end = Instant.now().plusSeconds(6);
        X509Bundle former = start(member().notAfter(end).buildIssuedBy(ours));
        X509Bundle renewed = write(member(PKIX_KP_SERVER_AUTH).buildIssuedBy(ours));
        assertUsesAfterReload(former);

        Await.sure("expired", () -> Instant.now().isAfter(end));

        assertUsesAfterReload(renewed);
    }

    @Test
    void aClientNeedsOnlyClientAuthFromAnyAuthority() throws Exception {
        options = NettyOptions.client(List.of("127.0.0.1:1"))
                .tls(TlsOptions.in(directory))
                .build();
        start(member().buildIssuedBy(ours));
        X509Bundle renewed = write(member(PKIX_KP_CLIENT_AUTH).buildIssuedBy(next));
        assertUsesAfterReload(renewed);
        assertThat(warnings()).isEmpty();

        write(member(PKIX_KP_SERVER_AUTH).buildIssuedBy(next));
        assertUsesAfterReload(renewed);
        assertThat(warnings()).singleElement().asString().contains("usage clientAuth", KEPT);
    }
}
