// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.PeerId;
import io.consenso.transport.netty.ClusterSecret;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.tls.DerivedAuthority.Issued;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the format of secrets and client keys, and what is derived from them. */
class SecretFileTest {
    /** Every release must accept this secret, and derive the same authority from it. */
    private static final String PINNED = "consenso-secret-1-" + "0123456789abcdef".repeat(4) + "-cf03eda6";

    private static final NettyOptions MEMBER =
            NettyOptions.builder(PeerId.of("a"), "a=127.0.0.1:1").build();
    private static final NettyOptions CLIENT =
            NettyOptions.client("127.0.0.1:1").build();

    @TempDir
    private Path directory;

    private Path write(String content) throws IOException {
        return Files.writeString(directory.resolve("file"), content);
    }

    private static TlsContext open(Path file, NettyOptions options) throws IOException {
        return new SecretSource(file, options).read().toContext(options);
    }

    @Test
    void theKeyOfASeedIsThatOfRfc8032() throws Exception {
        byte[] seed = HexFormat.of().parseHex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");

        assertThat(HexFormat.of()
                        .formatHex(DerivedAuthority.keysOf(seed).getPublic().getEncoded()))
                .endsWith("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
    }

    @Test
    void theAuthorityOfASecretNeverChanges() throws Exception {
        var authority = open(write(PINNED), MEMBER).trust().getAcceptedIssuers()[0];

        assertThat(HexFormat.of().formatHex(authority.getPublicKey().getEncoded()))
                .isEqualTo("302a300506032b65700321005b5795ac15ef2b0acf0f9fa980c23d6e8699e11500bc80a07ce5a66ed88ed4ac");
        assertThat(authority.getSubjectX500Principal().getName()).isEqualTo("CN=consenso 6d3c55c0a8f2bcfe");
    }

    @Test
    void newFilesAreForTheirOwnerAndReplaceNothing() throws IOException {
        Path secret = directory.resolve("secret");
        Path key = directory.resolve("key");
        ClusterSecret.create(secret);
        ClusterSecret.issueClientKey(secret, key);
        String content = Files.readString(secret);

        assertThatThrownBy(() -> ClusterSecret.create(secret)).isInstanceOf(FileAlreadyExistsException.class);
        assertThatThrownBy(() -> ClusterSecret.issueClientKey(secret, secret))
                .isInstanceOf(FileAlreadyExistsException.class);

        assertThat(secret).hasContent(content);
        assertThat(content).isNotEqualTo(SecretFile.newSecret());
        for (Path file : List.of(secret, key)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s\r\n", "\ufeff%s\n", "\n  %s \t\n\n", "# production\n%s\n"})
    void aFileAsEditorsSaveItWorks(String form) throws IOException {
        assertThat(open(write(form.replace("%s", PINNED)), MEMBER).identity()).isPresent();
    }

    @Test
    void aPassphraseIsRefusedAndNotQuoted() throws IOException {
        Path file = write("correct horse battery staple\n");

        assertThatThrownBy(() -> open(file, MEMBER))
                .hasMessageContainingAll(file.toString(), "line 1 is not a secret", "consenso secret create")
                .hasMessageNotContaining("horse");
    }

    @Test
    void anEmptyFileIsRefused() {
        assertThatThrownBy(() -> open(write("\n"), MEMBER)).hasMessageContaining("contains no secret");
    }

    @Test
    void eachChangedOrMissingCharacterIsNoticedAndNotQuoted() throws IOException {
        for (int i = 0; i < PINNED.length(); i++) {
            String changed = PINNED.charAt(i) == 'a' ? "b" : "a";
            for (String instead : List.of(changed, "")) {
                Path file = write(PINNED + "\n" + PINNED.substring(0, i) + instead + PINNED.substring(i + 1));

                assertThatThrownBy(() -> open(file, MEMBER))
                        .hasMessageContaining("line 2 is")
                        .hasMessageNotContaining("456789");
            }
        }
    }

    @Test
    void aSecretInPlaceOfTheNameOfItsFileIsNotQuoted() {
        assertThatThrownBy(() -> open(Path.of(PINNED), MEMBER))
                .hasMessageContaining("give the name of the file")
                .hasMessageNotContaining("456789")
                .hasNoCause();
    }

    @Test
    void aClientKeyNeitherRunsANodeNorIssuesKeys() throws Exception {
        Path key = directory.resolve("key");
        ClusterSecret.issueClientKey(write(PINNED), key);

        assertThat(Credentials.of(open(key, CLIENT).identity().orElseThrow().chain())
                        .uris())
                .containsExactly("consenso:client");
        assertThat(Files.readString(key)).doesNotContain("0123456789abcdef");
        assertThatThrownBy(() -> open(key, MEMBER)).hasMessageContaining("needs the secret of the cluster");
        assertThatThrownBy(() -> ClusterSecret.issueClientKey(key, directory.resolve("other")))
                .hasMessageContaining("needs the secret of the cluster");
    }

    @Test
    @Tag("process")
    void opensslAcceptsTheCertificatesForBothSidesOfAConnection() throws Exception {
        assumeTrue(System.getenv("CI") != null || Files.exists(Path.of("/usr/bin/openssl")));
        List<String> uris = List.of("consenso:member:" + "a".repeat(253), "consenso:admin");
        Issued own =
                SecretFile.identities(TlsFile.read(write(PINNED)), uris, false).getFirst();
        Issued other = SecretFile.identities(TlsFile.read(write(SecretFile.newSecret())), uris, false)
                .getFirst();

        assertThat(verify(own, own, "sslserver")).isEqualTo("tls.crt: OK\n");
        assertThat(verify(own, own, "sslclient")).isEqualTo("tls.crt: OK\n");
        assertThat(verify(own, other, "sslclient")).contains("verification failed");
    }

    private String verify(Issued trusted, Issued shown, String purpose) throws Exception {
        Files.writeString(
                directory.resolve("ca.crt"),
                TlsSamples.pem("CERTIFICATE", trusted.authority().toArray()));
        Files.writeString(
                directory.resolve("tls.crt"),
                TlsSamples.pem("CERTIFICATE", shown.certificate().toArray()));
        Process openssl = new ProcessBuilder(
                        "openssl",
                        "verify",
                        "-x509_strict",
                        "-check_ss_sig",
                        "-purpose",
                        purpose,
                        "-CAfile",
                        "ca.crt",
                        "tls.crt")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        openssl.waitFor();
        return output;
    }
}
