// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.consenso.OwnerFiles;
import io.consenso.transport.netty.internal.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates the files for {@link NettyOptions.Builder#secretFile}, as {@code consenso secret} does. Only their owner may read
 * them. An existing file is never replaced, because it may be the only copy of a secret in use.
 */
public final class ClusterSecret {
    private ClusterSecret() {}

    /**
     * Writes a new secret for the members and administrators of one cluster.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    public static void create(Path file) throws IOException {
        write(file, SecretFile.newSecret());
    }

    /**
     * Writes a key for remote clients. They may send commands and queries, but cannot administer or act as a member. The
     * key works until the secret is replaced. If the file has several secrets, the key works with each of them.
     *
     * @throws java.nio.file.FileAlreadyExistsException if {@code keyFile} exists
     */
    public static void issueClientKey(Path secretFile, Path keyFile) throws IOException {
        write(keyFile, SecretFile.newClientKeys(secretFile));
    }

    /** Returns whether the text looks like a secret or a client key, so that a message must not quote it. */
    public static boolean appearsIn(String text) {
        return SecretFile.appearsIn(text);
    }

    private static void write(Path file, String content) throws IOException {
        Files.writeString(OwnerFiles.createFile(file), content, WRITE, SYNC);
    }
}
