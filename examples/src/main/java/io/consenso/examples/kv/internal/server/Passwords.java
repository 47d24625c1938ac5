// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.transport.netty.ClusterSecret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** The passwords that a server accepts from its clients. */
public final class Passwords {
    /** Serves every client. */
    public static final Passwords NONE = new Passwords(List.of(), false);

    private static final int FILE_BYTES_MAX = 2 << 10;

    /** Digests all have the same length, so the time of a comparison does not reveal the length of a password. */
    private final List<byte[]> digests;

    private final boolean isRequired;

    private Passwords(List<byte[]> digests, boolean isRequired) {
        this.digests = digests;
        this.isRequired = isRequired;
    }

    /** Accepts each of these passwords, and serves no client before it has sent one. */
    public static Passwords required(List<String> passwords) {
        return new Passwords(
                passwords.stream().map(each -> digest(Bytes.ofUtf8(each))).toList(), true);
    }

    /** Returns a copy that also serves clients that send no password. */
    public Passwords optional() {
        return new Passwords(digests, false);
    }

    /**
     * Returns the passwords in a file, which has one in each line.
     *
     * @throws IllegalArgumentException if the file is missing, empty or too long, or is meant for the transport
     */
    public static List<String> read(Path file) throws IOException {
        if (!Files.exists(file) || Files.isDirectory(file)) {
            // The path is not repeated, because it may be the password itself.
            throw new IllegalArgumentException("--resp-password-file must name a file that exists");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            List<String> passwords = new String(content, UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (passwords.isEmpty() || content.length > FILE_BYTES_MAX) {
                throw new IllegalArgumentException("--resp-password-file: " + file
                        + " must have a password in each line, and at most " + FILE_BYTES_MAX + " bytes");
            }
            if (passwords.stream().anyMatch(ClusterSecret::appearsIn)) {
                throw new IllegalArgumentException(
                        "--resp-password-file: " + file
                                + " is a secret or a client key of the cluster. Redis clients send their password unencrypted, so create another file");
            }
            return passwords;
        }
    }

    boolean isEmpty() {
        return digests.isEmpty();
    }

    boolean isRequired() {
        return isRequired;
    }

    /** Returns whether the password is right. As in Redis, any is right if the server has none. */
    boolean accepts(Bytes password) {
        byte[] offered = digest(password);
        boolean isRight = isEmpty();
        for (byte[] digest : digests) {
            isRight |= MessageDigest.isEqual(digest, offered);
        }
        return isRight;
    }

    private static byte[] digest(Bytes password) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(password.toArray());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
