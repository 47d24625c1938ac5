// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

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

/**
 * The content of a file with certificates, a key or a password, at one time.
 *
 * @param name its path, or what errors say in its place if the program has supplied the content
 */
public record TlsFile(String name, Bytes content) {
    static final int BYTES_MAX = 4 << 20;

    private static final char BYTE_ORDER_MARK = 0xfeff;

    static TlsFile read(Path path) throws IOException {
        String name = path.toString();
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
            throw unusable(name, "the file does not exist", e);
        } catch (AccessDeniedException e) {
            throw unusable(name, "this user may not read the file", e);
        } catch (IOException e) {
            throw unusable(name, "cannot read it: " + ForeignText.reason(e), e);
        }
        TlsFile file = new TlsFile(name, Bytes.wrap(content));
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
        return new IOException(message(name, cause));
    }

    IOException unusable(String cause, Throwable error) {
        return unusable(name, cause, error);
    }

    public static IOException unusable(String name, String cause, Throwable error) {
        return new IOException(message(name, cause), error);
    }

    private static String message(String name, String cause) {
        return ForeignText.line("cannot use TLS with " + name + ": " + cause);
    }

    /** Does not show the content. */
    @Override
    public String toString() {
        return name;
    }
}
