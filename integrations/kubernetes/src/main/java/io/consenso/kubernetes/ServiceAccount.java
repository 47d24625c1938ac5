// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files that Kubernetes mounts for the service account of a pod. Each call reads its file again. */
record ServiceAccount(Path directory) {
    private static final int FILE_BYTES_MAX = 1 << 20;

    String namespace() throws IOException {
        return read("namespace");
    }

    /** Returns the certificates of the cluster's authorities as PEM. */
    String authorities() throws IOException {
        return read("ca.crt");
    }

    String token() throws IOException {
        String token = read("token");
        if (token.isEmpty() || token.chars().anyMatch(each -> each <= ' ' || each > '~')) {
            throw new IOException(directory.resolve("token") + " does not contain a token");
        }
        return token;
    }

    private String read(String name) throws IOException {
        Path file = directory.resolve(name);
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is missing; the pod needs automountServiceAccountToken: true");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            if (content.length > FILE_BYTES_MAX) {
                throw new IOException(file + " has more than " + FILE_BYTES_MAX + " bytes");
            }
            return new String(content, ISO_8859_1).strip();
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to read " + file + "; set fsGroup for the pod", e);
        }
    }
}
