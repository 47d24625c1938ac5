// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.transport.netty.internal.tls.DerivedAuthority.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The format of a file with secrets or client keys. Each line has one of them:
 *
 * <pre>
 * consenso-secret-1-RANDOM-CHECKSUM
 * consenso-client-1-AUTHORITY-CERTIFICATE-KEY-CHECKSUM
 * </pre>
 *
 * <p>The fields are hexadecimal. The checksum is the first 4 bytes of the SHA-256 of the text before its hyphen, which a Helm
 * chart can compute too. It keeps out passphrases: every caller sees a certificate of the node, so it could test guesses of
 * the secret offline. No message quotes a line.
 */
public final class SecretFile {
    private static final String SECRET = "consenso-secret-1-";
    private static final String CLIENT_KEY = "consenso-client-1-";
    private static final Pattern SECRET_LINE = Pattern.compile(SECRET + "[0-9a-f]{64}-[0-9a-f]{8}");
    private static final Pattern CLIENT_KEY_LINE = Pattern.compile(CLIENT_KEY + "(?:(?:[0-9a-f]{2})++-){3}[0-9a-f]{8}");
    private static final Pattern START_OF_LINE = Pattern.compile("consenso-(secret|client)-1-[0-9a-f]{16}");
    private static final int SECRET_BYTES = 32;
    private static final int LINES_MAX = 8;
    private static final HexFormat HEX = HexFormat.of();

    private SecretFile() {}

    /** Returns the content of a file with a new secret. */
    public static String newSecret() {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        return line(SECRET, Bytes.wrap(random));
    }

    /** Returns the content of a file that has a new client key for each secret of this file, in the same order. */
    public static String newClientKeys(Path secrets) throws IOException {
        return identities(read(secrets), List.of(Credentials.CLIENT), false).stream()
                .map(issued -> line(CLIENT_KEY, issued.authority(), issued.certificate(), issued.key()))
                .collect(Collectors.joining());
    }

    public static boolean appearsIn(String text) {
        return START_OF_LINE.matcher(text).find();
    }

    static TlsFile read(Path path) throws IOException {
        if (appearsIn(path.toString())) {
            throw new IOException("the setting for the secret file contains the secret or key itself;"
                    + " write that into a file, and give the name of the file");
        }
        return TlsFile.read(path);
    }

    /**
     * Returns an identity for each line. A secret issues a certificate with these URIs, and a client key contains one.
     *
     * @throws IOException if any line is not valid
     */
    static List<Issued> identities(TlsFile file, List<String> uris, boolean allowsClientKeys) throws IOException {
        List<String> lines = file.text().lines().map(String::strip).toList();
        List<Issued> identities = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            List<Bytes> fields = fields(file, i + 1, line);
            if (identities.size() == LINES_MAX) {
                throw file.unusable("it has more than " + LINES_MAX + " secrets or keys");
            } else if (line.startsWith(SECRET)) {
                identities.add(issue(file, fields.getFirst(), uris));
            } else if (allowsClientKeys) {
                identities.add(new Issued(fields.get(0), fields.get(1), fields.get(2)));
            } else {
                throw file.unusable("it contains a client key, but this needs the secret of the cluster");
            }
        }
        if (identities.isEmpty()) {
            throw file.unusable("it contains no secret; create one with: consenso secret create FILE");
        }
        return identities;
    }

    private static Issued issue(TlsFile file, Bytes secret, List<String> uris) throws IOException {
        try {
            return new DerivedAuthority(secret).issue(uris);
        } catch (GeneralSecurityException e) {
            throw file.unusable(ForeignText.reason(e), e);
        }
    }

    private static List<Bytes> fields(TlsFile file, int number, String line) throws IOException {
        if (!line.contains(SECRET) && !line.contains(CLIENT_KEY)) {
            throw file.unusable("line " + number + " is not a secret or a client key. A passphrase could be guessed,"
                    + " so create a secret with: consenso secret create FILE");
        }
        int end = line.lastIndexOf('-');
        boolean hasForm = SECRET_LINE.matcher(line).matches()
                || CLIENT_KEY_LINE.matcher(line).matches();
        if (!hasForm || !line.substring(end + 1).equals(checksum(line.substring(0, end)))) {
            throw file.unusable("line " + number + " is damaged, because its checksum does not match;"
                    + " copy the file again, with each secret or key on a line of its own");
        }
        // Both prefixes have the same length.
        return Stream.of(line.substring(SECRET.length(), end).split("-", -1))
                .map(field -> Bytes.wrap(HEX.parseHex(field)))
                .toList();
    }

    private static String line(String prefix, Bytes... fields) {
        String text = Stream.of(fields)
                .map(field -> HEX.formatHex(field.toArray()))
                .collect(Collectors.joining("-", prefix, ""));
        return text + "-" + checksum(text) + "\n";
    }

    private static String checksum(String text) {
        try {
            return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0, 4);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
