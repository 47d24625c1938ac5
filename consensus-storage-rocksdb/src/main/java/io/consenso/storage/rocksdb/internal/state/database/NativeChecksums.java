// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.file.NativePath;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/** Verifies the checksums that RocksDB has written into its table files and its manifest. Needs no open database. */
public final class NativeChecksums {
    /** A manifest consists of such blocks. No record crosses the end of one. */
    private static final int BLOCK_BYTES = 32 << 10;

    /** A record begins with a checksum of 4 bytes, a length of 2, and a type of 1. */
    private static final int HEADER_BYTES = 7;

    private static final int CHECKSUM_MASK = 0xa282ead8;

    /** The last bytes of plain tables, in both formats, and of cuckoo tables. These have no checksums. */
    private static final Set<Long> UNCHECKED = Set.of(0x8242229663bf9564L, 0x4f3418eb7a8f13b8L, 0x926789d0c5f17873L);

    private NativeChecksums() {}

    /** Returns false if the file is damaged. Files of other kinds count as intact. */
    public static boolean match(String name, Path file) throws IOException {
        if (name.endsWith(".sst")) {
            return matchInTable(file);
        }
        return !name.startsWith("MANIFEST-") || matchInManifest(file);
    }

    private static boolean matchInTable(Path file) throws IOException {
        try (var options = new Options();
                var reader = new SstFileReader(
                        options.setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true)))) {
            reader.open(NativePath.of(file));
            reader.verifyChecksum();
            return true;
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status != null && status.getCode() == Status.Code.Corruption) {
                return hasNoChecksums(file);
            }
            throw new IOException("RocksDB cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    private static boolean hasNoChecksums(Path table) throws IOException {
        try (var in = new RandomAccessFile(table.toFile(), "r")) {
            in.seek(Math.max(0, in.length() - Long.BYTES));
            return in.length() >= Long.BYTES && UNCHECKED.contains(Long.reverseBytes(in.readLong()));
        }
    }

    private static boolean matchInManifest(Path file) throws IOException {
        try (InputStream in = new FileInputStream(file.toFile())) {
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                if (!matchInBlock(block)) {
                    return false;
                }
            }
            return true;
        }
    }

    private static boolean matchInBlock(byte[] block) {
        ByteBuffer fields = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
        int at = 0;
        while (at + HEADER_BYTES <= block.length) {
            int length = Short.toUnsignedInt(fields.getShort(at + Integer.BYTES));
            if (at + HEADER_BYTES + length > block.length) {
                return false;
            }
            // The checksum covers the type and the data.
            var checksum = new CRC32C();
            checksum.update(block, at + HEADER_BYTES - 1, 1 + length);
            if (fields.getInt(at) != Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK) {
                return false;
            }
            at += HEADER_BYTES + length;
        }
        return at == block.length || block.length == BLOCK_BYTES;
    }
}
