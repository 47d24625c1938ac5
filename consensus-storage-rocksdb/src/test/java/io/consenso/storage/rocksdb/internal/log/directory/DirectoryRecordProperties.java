// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static io.consenso.tests.fixtures.AnyInput.checkText;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterProperty;

/** Gives any bytes to the decoders of the mark and the identity, also with the right checksum. */
class DirectoryRecordProperties {
    private static final long STORAGE_ID = 7;

    private final Path directory = Files.createTempDirectory("records");

    DirectoryRecordProperties() throws IOException {}

    @AfterProperty
    void delete() throws IOException {
        DurableFiles.deleteTree(directory);
    }

    @Property(tries = 100)
    void marks(@ForAll Random random) throws Exception {
        byte[] slot = ByteBuffer.allocate(16).putLong(STORAGE_ID).putLong(5).array();
        checkBytes(random, List.of(Damage.withChecksum(slot)), IOException.class, bytes -> {
            Files.write(HighWaterMark.path(directory), bytes);
            assertThat(HighWaterMark.readAny(directory)).isIn(-1L, 5L);
            assertThat(HighWaterMark.read(directory, STORAGE_ID)).isEqualTo(5);
        });
    }

    @Property(tries = 100)
    void identities(@ForAll Random random) throws Exception {
        checkText(random, List.of("consenso-storage 2\ncluster c\npeer a\nstorage 7f\nincarnation 3\n"), text -> {
            String checksum = Integer.toHexString(Bytes.ofUtf8(text).crc32c());
            Files.writeString(Identity.path(directory), text + "crc32c " + checksum + "\n", UTF_8);
            try {
                assertThat(Identity.read(directory)).isPresent();
            } catch (UnusableStorageException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            } catch (IllegalArgumentException e) {
                throw new AssertionError("the error does not name the directory", e);
            }
        });
    }
}
