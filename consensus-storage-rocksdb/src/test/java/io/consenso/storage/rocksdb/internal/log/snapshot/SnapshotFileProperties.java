// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterProperty;

/** Gives any bytes to the decoders of snapshots, also with the right checksum. */
class SnapshotFileProperties {
    private static final long STORAGE_ID = 7;
    private static final PeerId SELF = PeerId.of("x".repeat(253));
    private static final SnapshotOwner OWNER = new SnapshotOwner(STORAGE_ID, 1);
    private static final Bytes VALUE = Bytes.ofUtf8("value");

    private final Path directory = Files.createTempDirectory("records");
    private final Path file = directory.resolve("file");

    SnapshotFileProperties() throws IOException {}

    @AfterProperty
    void delete() throws IOException {
        DurableFiles.deleteTree(directory);
    }

    @Property(tries = 200)
    void snapshots(@ForAll Random random) throws Exception {
        SnapshotMeta meta = new SnapshotMeta(3, 1, Membership.of(List.of(SELF)));
        byte[] header = SnapshotFile.encodeHeader(OWNER, meta, Optional.empty());
        Bytes rest =
                Bytes.concat(List.of(VALUE, Bytes.wrap(SnapshotFile.encodeFooter(VALUE.length(), VALUE.crc32c()))));
        byte[] whole = Bytes.concat(List.of(Bytes.wrap(header), rest)).toArray();
        checkBytes(random, List.of(whole), IOException.class, bytes -> {
            assertThat(SnapshotFile.read(OWNER, Files.write(file, bytes))
                            .stored()
                            .meta())
                    .isEqualTo(meta);
        });
        checkBytes(random, List.of(Arrays.copyOfRange(header, 16, header.length - 4)), IOException.class, body -> {
            ByteBuffer sealed = ByteBuffer.allocate(16 + body.length).put(header, 0, 12);
            byte[] start =
                    Damage.withChecksum(sealed.putInt(body.length).put(body).array());
            SnapshotFile.read(
                    OWNER,
                    Files.write(
                            file, Bytes.concat(List.of(Bytes.wrap(start), rest)).toArray()));
        });
    }
}
