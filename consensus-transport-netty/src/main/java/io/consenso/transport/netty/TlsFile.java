// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** The content of a file with certificates, a key or a password, at one time. */
record TlsFile(Path path, Bytes content) {
    static final int BYTES_MAX = 4 << 20;

    private static final char BYTE_ORDER_MARK = 0xfeff;

    static TlsFile read(Path path) throws IOException {
        byte[] content;
        try {
            // Opening a pipe may block forever.
            if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
                throw new IOException("it is not a regular file");
            }
            try (InputStream in = Files.newInputStream(path)) {
                content = in.readNBytes(BYTES_MAX + 1);
            }
        } catch (NoSuchFileException e) {
            throw unusable(path, "the file does not exist", e);
        } catch (AccessDeniedException e) {
            throw unusable(path, "this user may not read the file", e);
        } catch (IOException e) {
            throw unusable(path, "cannot read it: " + ForeignText.reason(e), e);
        }
        TlsFile file = new TlsFile(path, Bytes.wrap(content));
        if (content.length > BYTES_MAX) {
            throw file.unusable("the file is longer than " + (BYTES_MAX >> 20) + " MiB");
        }
        return file;
    }

    /** Returns the content as UTF-8, or as UTF-16 if a byte order mark says so. */
    String text() {
        byte[] bytes = content.toArray();
        int start = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        String text = new String(bytes, start == 0xfeff || start == 0xfffe ? UTF_16 : UTF_8);
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    /** Returns an exception that names this file and the cause. */
    IOException unusable(String cause) {
        return new IOException(message(path, cause));
    }

    IOException unusable(String cause, Throwable error) {
        return unusable(path, cause, error);
    }

    private static IOException unusable(Path path, String cause, Throwable error) {
        return new IOException(message(path, cause), error);
    }

    private static String message(Path path, String cause) {
        return ForeignText.line("cannot use TLS with " + path + ": " + cause);
    }

    /** Does not show the content. */
    @Override
    public String toString() {
        return path.toString();
    }
}
