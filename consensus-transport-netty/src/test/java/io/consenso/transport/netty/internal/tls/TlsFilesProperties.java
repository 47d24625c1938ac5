// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Any content of a file gives a context, or an error that names a file. */
class TlsFilesProperties {
    private static final NettyOptions OPTIONS = TlsSamples.ofMember(TlsOptions.in(Path.of("tls")))
            .tlsPassword("secret"::toCharArray)
            .build();
    private static final List<String> NAMES = List.of("ca.crt", "tls.crt", "tls.key");
    private static final List<byte[]> SAMPLES = samples();

    /** The first one has all that each of the three files needs. */
    private static List<byte[]> samples() {
        try {
            X509Bundle own = TlsSamples.certificate("member:a").buildIssuedBy(TlsSamples.authority("ours"));
            return List.of(
                    (own.getCertificatePathPEM() + TlsSamples.traditionalKey(own)).getBytes(UTF_8),
                    own.getCertificate().getEncoded(),
                    own.getKeyPair().getPrivate().getEncoded(),
                    TlsSamples.store("PKCS12", own, "secret"),
                    TlsSamples.store("JKS", own, "secret"));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Property(tries = 100, seed = "1")
    void anyBytes(@ForAll byte[] content, @ForAll @IntRange(max = 2) int file) {
        assertContextOrClearError(file, content);
    }

    @Property(tries = 100, seed = "1")
    void damagedFiles(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] content = SAMPLES.get(random.nextInt(SAMPLES.size())).clone();
        for (int i = random.nextInt(4); i > 0; i--) {
            // Tags and lengths are dense at the start.
            content[random.nextInt(random.nextBoolean() ? 32 : content.length)] = (byte) random.nextInt();
        }
        int length = random.nextInt(4) == 0 ? random.nextInt(content.length) : content.length;
        assertContextOrClearError(random.nextInt(3), Arrays.copyOf(content, length));
    }

    /** No JVM can allocate what these lengths announce, and quadratic work on the text would take hours. */
    @Example
    void hugeLengthsAndDeepNesting() {
        for (String hex : List.of(
                "30847fffffff30847ffffff0",
                "30847fffffff020103",
                "30847fffffff020100",
                "feedfeed000000027fffffff00000001000161" + "00".repeat(8) + "7fffffff",
                "3080".repeat(50_000),
                "3080020103" + "3080".repeat(5_000),
                "3080020100" + "3080".repeat(5_000))) {
            assertContextOrClearError(1, HexFormat.of().parseHex(hex));
            assertContextOrClearError(2, HexFormat.of().parseHex(hex));
        }
        assertContextOrClearError(
                0, "-----BEGIN ".repeat(TlsFile.BYTES_MAX / 11).getBytes(ISO_8859_1));
    }

    private static void assertContextOrClearError(int replaced, byte[] content) {
        TlsFile[] files = new TlsFile[NAMES.size()];
        Arrays.setAll(files, i -> new TlsFile(NAMES.get(i), Bytes.wrap(i == replaced ? content : SAMPLES.getFirst())));
        try {
            new TlsFiles(files[0], Optional.of(new TlsFiles.Own(files[1], files[2])), Map.of(), false)
                    .toContext(OPTIONS);
        } catch (IOException e) {
            assertThat(e)
                    .hasMessageStartingWith("cannot use TLS with ")
                    .hasMessageContaining(NAMES.get(replaced))
                    .hasMessage(ForeignText.line(String.valueOf(e.getMessage())));
        }
    }
}
