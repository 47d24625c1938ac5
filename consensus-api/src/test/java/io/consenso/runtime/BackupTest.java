// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BackupTest {
    private static final GroupIdentity IDENTITY = new GroupIdentity(5, 6);
    private static final int HEADER_BYTES = 32;

    @Test
    void aBackupNamesItsGroupWhateverTheLengthsAre() throws IOException {
        for (String name : new String[] {"g", "größe", "n".repeat(300)}) {
            for (int stateBytes : new int[] {0, 1, 255, 70_001}) {
                for (int chunkBytes : new int[] {1, 1 << 20}) {
                    // The second backup is that of a restored first one.
                    byte[] first = backup("former " + name, snapshot(stateBytes), chunkBytes);
                    byte[] second = backup(name, content(first), chunkBytes);
                    assertThat(verify(second))
                            .isEqualTo(new Backup.Description(7, Optional.of(name), Optional.of(IDENTITY)));
                }
            }
        }
    }

    @Test
    void aReaderThatKnowsNoNameFindsTheSameHeaderAndState() throws IOException {
        InputStream original = new ByteArrayInputStream(snapshot(100));
        InputStream named = new ByteArrayInputStream(content(backup("orders", snapshot(100), 16)));
        assertThat(SnapshotHeader.parseDelimitedFrom(named).getIdentity())
                .isEqualTo(SnapshotHeader.parseDelimitedFrom(original).getIdentity());
        assertThat(named.readAllBytes()).isEqualTo(original.readAllBytes());
    }

    @Test
    void aBackupWithoutANameIsIntactAndFitsEveryGroup() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        headerOf(snapshot(100)).writeTo(file);
        file.write(snapshot(100));
        Backup.Description found = verify(file.toByteArray());
        assertThat(found.group()).isEmpty();
        found.requireGroup("any");
    }

    @Test
    void everyFlippedBitAndEveryWrongLengthIsFound() throws IOException {
        byte[] file = backup("orders", snapshot(20), 16);
        for (int bit = 0; bit < 8 * file.length; bit++) {
            byte[] damaged = file.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatThrownBy(() -> verify(damaged)).isInstanceOf(IOException.class);
        }
        for (int length = 0; length < file.length; length++) {
            byte[] cut = Arrays.copyOf(file, length);
            assertThatThrownBy(() -> verify(cut)).isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> verify(Arrays.copyOf(file, file.length + 1))).isInstanceOf(IOException.class);
    }

    @Test
    void aDamagedSnapshotGivesNoBackup() throws IOException {
        byte[] snapshot = snapshot(20);
        Backup header = headerOf(snapshot);
        snapshot[snapshot.length - 1]++;
        BackupWriter writer = new BackupWriter(new ByteArrayOutputStream(), "orders");
        writer.write(header, ByteString.copyFrom(snapshot).asReadOnlyByteBuffer());
        assertThat(writer.finish(header)).isEmpty();
    }

    private static Backup.Description verify(byte[] file) throws IOException {
        return Backup.verify(new ByteArrayInputStream(file));
    }

    private static byte[] content(byte[] file) {
        return Arrays.copyOfRange(file, HEADER_BYTES, file.length);
    }

    private static byte[] snapshot(int stateBytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotHeader.newBuilder()
                .setIdentity(IdentityCodec.encode(IDENTITY))
                .build()
                .writeDelimitedTo(out);
        byte[] state = new byte[stateBytes];
        new Random(1).nextBytes(state);
        out.write(state);
        return out.toByteArray();
    }

    private static Backup headerOf(byte[] snapshot) {
        return new Backup(7, snapshot.length, Bytes.wrap(snapshot.clone()).crc32c());
    }

    private static byte[] backup(String group, byte[] snapshot, int chunkBytes) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(file, group);
        Backup header = headerOf(snapshot);
        for (int at = 0; at < snapshot.length; at += chunkBytes) {
            writer.write(
                    header,
                    ByteString.copyFrom(snapshot, at, Math.min(chunkBytes, snapshot.length - at))
                            .asReadOnlyByteBuffer());
        }
        assertThat(writer.finish(header)).contains(headerOf(content(file.toByteArray())));
        return file.toByteArray();
    }
}
