// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.EOFException;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.MalformedInputException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PresumedDiskErrorTest {
    private static final class UnknownException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    @Test
    void badInputIsNoErrorOfTheDisk() {
        assertThat(List.of(
                        new UncheckedIOException(new EOFException()),
                        new UncheckedIOException(new MalformedInputException(1)),
                        new IllegalStateException(new InvalidProtocolBufferException("truncated")),
                        new IllegalArgumentException(new UnknownException())))
                .noneMatch(PresumedDiskError::isBehind);
    }

    @Test
    void errorsOfFilesAndDatabasesCountAlsoBehindAParser() {
        assertThat(List.of(
                        new UncheckedIOException(new UnknownException()),
                        new UncheckedIOException(new ClosedChannelException()),
                        new IllegalArgumentException(new NoSuchFileException("rows")),
                        new IllegalStateException(new IOError(new EOFException())),
                        new UncheckedIOException(
                                new InvalidProtocolBufferException(new IOException("Input/output error")))))
                .allMatch(PresumedDiskError::isBehind);
    }
}
