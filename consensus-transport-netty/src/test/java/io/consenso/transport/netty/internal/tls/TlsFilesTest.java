// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static io.consenso.transport.netty.internal.tls.TlsSamples.certificate;
import static io.consenso.transport.netty.internal.tls.TlsSamples.ofMember;
import static io.consenso.transport.netty.internal.tls.TlsSamples.pem;
import static io.consenso.transport.netty.internal.tls.TlsSamples.store;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.transport.netty.LogCapture;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which files give a context for TLS, and the errors of the others. */
class TlsFilesTest {
    private static final String BOM = Character.toString(0xfeff);

    private final Path directory;
    private final X509Bundle authority = TlsSamples.authority("ours");
    private final X509Bundle own = certificate("member:a").buildIssuedBy(authority);

    TlsFilesTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        write("ca.crt", authority.getCertificatePEM());
        write("tls.crt", own.getCertificatePEM());
        write("tls.key", own.getPrivateKeyPEM());
    }

    private Path write(String name, String text) throws IOException {
        return write(name, text.getBytes(UTF_8));
    }

    private Path write(String name, byte[] content) throws IOException {
        return Files.write(directory.resolve(name), content);
    }

    private static TlsContext load(NettyOptions.Builder builder) throws IOException {
        NettyOptions options = builder.build();
        return TlsFiles.read(options.tls().orElseThrow()).toContext(options);
    }

    private TlsContext load() throws IOException {
        return load(ofMember(TlsOptions.in(directory)));
    }

    private void assertUses(TlsContext context, X509Bundle expected) throws Exception {
        assertThat(context.expiry()).isEqualTo(TlsContext.expiryOf(List.of(expected.getCertificatePathWithRoot())));
        context.check(List.of(expected.getCertificatePath()), false);
    }

    private void assertRefused(String name, String cause) {
        assertThatThrownBy(this::load)
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("cannot use TLS with " + directory.resolve(name) + ": ")
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp256", "ecp384"})
    void readsKeysInPkcs1AndSec1(CertificateBuilder.Algorithm algorithm) throws Exception {
        X509Bundle other = certificate("member:a").algorithm(algorithm).buildIssuedBy(authority);
        write("tls.crt", other.getCertificatePEM());
        write("tls.key", pem("EC PARAMETERS", new byte[] {6, 1, 1}) + TlsSamples.traditionalKey(other));

        load();
    }

    @Test
    void readsTextAsEditorsSaveIt() throws Exception {
        write("ca.crt", (BOM + authority.getCertificatePEM().replace("\n", "\r\n")).getBytes(UTF_16LE));
        write("tls.crt", BOM + own.getCertificatePEM().indent(4));
        write("tls.key", BOM + "Bag Attributes\n" + own.getPrivateKeyPEM().replaceAll("\\R", " "));

        load().check(List.of(own.getCertificate()), false);
    }

    @Test
    void readsATrustedCertificateOfOpenSslUnlessItHasSettings() throws Exception {
        byte[] plain = authority.getCertificate().getEncoded();
        write("ca.crt", pem("TRUSTED CERTIFICATE", plain));
        load().check(List.of(own.getCertificate()), false);

        // The settings follow the certificate. These forbid serverAuth.
        String settings = "300ca00a06082b06010505070301";
        HexFormat hex = HexFormat.of();
        write("ca.crt", pem("TRUSTED CERTIFICATE", hex.parseHex(hex.formatHex(plain) + settings)));
        assertRefused("ca.crt", "convert it with: openssl x509");
    }

    @Test
    void readsDer() throws Exception {
        write("ca.crt", authority.getCertificate().getEncoded());
        write("tls.crt", own.getCertificate().getEncoded());
        write("tls.key", own.getKeyPair().getPrivate().getEncoded());

        load().check(List.of(own.getCertificate()), false);
    }

    @Test
    void readsKeyAndCertificateFromOneFile() throws Exception {
        Path both = write("tls.crt", own.getPrivateKeyPEM() + own.getCertificatePEM());
        Files.delete(directory.resolve("tls.key"));

        load();
        load(ofMember(TlsOptions.mutual(directory.resolve("ca.crt"), both, both)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123", "3210", "1302", "2031"})
    void ordersTheChainAndLeavesOutOtherCertificates(String order) throws Exception {
        X509Bundle issuer = new CertificateBuilder()
                .subject("CN=issuer")
                .setIsCertificateAuthority(true)
                .buildIssuedBy(authority);
        X509Bundle leaf = certificate("member:a").buildIssuedBy(issuer);
        List<X509Bundle> all = List.of(leaf, issuer, authority, own);
        StringBuilder text = new StringBuilder(leaf.getPrivateKeyPEM());
        for (int i = 0; i < order.length(); i++) {
            text.append(pem(
                    "CERTIFICATE",
                    all.get(order.charAt(i) - '0').getCertificate().getEncoded()));
        }
        KeyMaterial material = KeyMaterial.of(TlsFile.read(write("all", text.toString())), () -> new char[0]);

        assertThat(OwnCertificate.candidates(material, material, List.of())
                        .getFirst()
                        .chain())
                .containsExactly(leaf.getCertificate(), issuer.getCertificate(), authority.getCertificate());
    }

    @ParameterizedTest
    @CsvSource({"PKCS12, PKCS #12", "JKS, JKS"})
    void readsAStoreWithThePasswordBesideIt(String type, String name) throws Exception {
        Files.delete(directory.resolve("tls.crt"));
        Files.delete(directory.resolve("tls.key"));
        write("tls.p12", store(type, own, "pass word"));
        assertRefused("tls.p12", "the " + name + " store needs a password; write it to the file tls.password");

        write("tls.password", "other");
        assertRefused("tls.p12", "the password of the " + name + " store is wrong");

        write("tls.password", BOM + "pass word\r\n");
        assertUses(load(), own);
    }

    @Test
    void thePasswordOfTheOptionsComesBeforeTheFile() throws Exception {
        Path store = write("keys", store("PKCS12", own, "secret"));
        write("tls.password", "größe");
        NettyOptions.Builder options = ofMember(TlsOptions.mutual(store, store, store));
        assertThatThrownBy(() -> load(options)).hasMessageEndingWith("only a password in ASCII");

        assertUses(load(options.tlsPassword("secret"::toCharArray)), own);
        options.tlsPassword(() -> {
            throw new IllegalStateException("sealed");
        });
        assertThatThrownBy(() -> load(options)).hasMessageEndingWith("the supplier of its password has failed: sealed");
    }

    @Test
    void theExpiryFollowsTheFilesThatAreInUse() throws Exception {
        NettyOptions options = ofMember(TlsOptions.in(directory)).build();
        Tls tls = new Tls(options, TlsSamples.source(options), new RateLimitedLog(options.self()));
        X509Bundle renewed = certificate("member:a")
                .notAfter(Instant.now().plus(Duration.ofHours(2)))
                .buildIssuedBy(authority);
        Files.delete(directory.resolve("tls.key"));
        write("tls.p12", store("PKCS12", renewed, "secret"));

        try (LogCapture log = new LogCapture()) {
            tls.reload(Runnable::run);
            assertThat(log.warnings("a")).singleElement().asString().endsWith("the previous files stay in use");
            assertThat(tls.expiry()).isEqualTo(TlsContext.expiryOf(List.of(own.getCertificate())));

            write("tls.password", "secret\n");
            tls.reload(Runnable::run);
            assertThat(tls.expiry()).isEqualTo(TlsContext.expiryOf(List.of(renewed.getCertificate())));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca.crt", "tls.crt", "tls.key"})
    void anErrorNamesTheFileAtFault(String name) throws Exception {
        Path file = directory.resolve(name);
        String whole = Files.readString(file);

        write(name, whole.substring(0, whole.length() / 2));
        assertRefused(name, "is cut off");
        write(name, whole.replaceFirst("MI|ME", "AA"));
        assertRefused(name, name.equals("tls.key") ? "or is damaged" : "it is damaged");
        write(name, " \n");
        assertRefused(name, "the file is empty");
        write(name, "<html>");
        assertRefused(name, "it is not PEM, DER, PKCS #12 or JKS");
        write(name, new byte[TlsFile.BYTES_MAX + 1]);
        assertRefused(name, "longer than 4 MiB");
        Files.delete(file);
        assertRefused(name, "the file does not exist");
        Files.createDirectory(file);
        assertRefused(name, "it is not a regular file");
    }

    @Test
    void anErrorNamesWhatIsWrongWithTheKey() throws Exception {
        write("tls.key", authority.getPrivateKeyPEM());
        assertRefused("tls.key", "the key does not belong to the certificate in " + directory.resolve("tls.crt"));
        write(
                "tls.key",
                certificate()
                        .algorithm(CertificateBuilder.Algorithm.ed25519)
                        .buildIssuedBy(authority)
                        .getPrivateKeyPEM());
        assertRefused("tls.key", "the key does not belong to the certificate");
        write("tls.key", pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        assertRefused("tls.key", "the key is encrypted");
        write("tls.key", TlsSamples.traditionalKey(own).replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\n"));
        assertRefused("tls.key", "the key is encrypted");
        write("tls.key", own.getCertificatePEM());
        assertRefused("tls.key", "it contains no private key");
    }

    @Test
    void anErrorNamesWhatIsWrongWithTheCertificate() throws Exception {
        write("tls.crt", own.getPrivateKeyPEM());
        assertRefused("tls.crt", "it contains a key, but no certificate");
        write("tls.crt", own.getCertificatePEM().repeat(65));
        assertRefused("tls.crt", "more than 64 certificates");

        X509Bundle expired =
                certificate("member:a").notAfter(Instant.now().minusSeconds(60)).buildIssuedBy(authority);
        write("tls.crt", expired.getCertificatePEM());
        write("tls.key", expired.getPrivateKeyPEM());
        assertRefused("tls.crt", "the certificate has expired");
    }

    @Test
    void anExpiredCertificateIsRefusedEvenIfItIsTrustedItself() throws Exception {
        X509Bundle expired =
                certificate("admin").notAfter(Instant.now().minusSeconds(60)).buildIssuedBy(authority);
        write("ca.crt", pem("CERTIFICATE", expired.getCertificate().getEncoded()));
        TlsContext context = load();

        assertThatThrownBy(() -> context.check(List.of(expired.getCertificate()), false))
                .hasMessageContaining("NotAfter");
    }
}
