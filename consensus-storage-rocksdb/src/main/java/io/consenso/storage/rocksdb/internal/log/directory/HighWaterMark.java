// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * The high-water mark: the sequence number of the last acknowledged record of the journal, in the file {@code MARK}. A
 * journal that ends below the mark has lost acknowledged writes. Nothing else reveals that its last record was zeroed.
 *
 * <p>The mark is set after each write, in memory that is mapped to the file. This needs no system call. After the
 * process was killed it is exact. After a power failure it may be some seconds old: then it may miss a loss, but it
 * never reports a false one. Two slots in separate sectors are written in turn, so a torn write leaves the other slot
 * intact.
 *
 * <p>The file also has a stamp: the inode and the time of the last change of the identity file. Copying the directory
 * changes both. So a matching stamp shows that these are the files that the last start has synced, see {@code
 * StartupSync}.
 *
 * <p>Thread-safe.
 */
public final class HighWaterMark implements Closeable {
    private static final int SLOT_BYTES = 20;
    private static final int SLOT_DISTANCE = 512;
    private static final int BYTES = 2 * SLOT_DISTANCE;
    private static final int STAMP_AT = 32;
    private static final int STAMP_BYTES = 2 * Long.BYTES;

    private final Path directory;
    private final MappedFile file;
    private final long storageId;
    private long sequence;
    private int next;
    private boolean isStampAllowed;

    private HighWaterMark(Path directory, MappedFile file, long storageId, long sequence, int next) {
        this.directory = directory;
        this.file = file;
        this.storageId = storageId;
        this.sequence = sequence;
        this.next = next;
    }

    /** Creates the file with a mark of 0. */
    public static void create(Path directory, long storageId) throws IOException {
        byte[] content = Arrays.copyOf(slot(storageId, 0), BYTES);
        DurableFiles.replace(path(directory), content);
    }

    private static byte[] slot(long storageId, long sequence) {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES).putLong(storageId).putLong(sequence);
        CRC32C crc = new CRC32C();
        crc.update(slot.array(), 0, slot.position());
        return slot.putInt((int) crc.getValue()).array();
    }

    /** Opens the mark for writing. Extends the file with zeros if it is too short but has a valid slot. */
    public static HighWaterMark open(Path directory, long storageId) throws IOException {
        byte[] content = content(directory);
        long sequence = sequence(directory, content, storageId);
        int next = slotValue(content, 0, storageId) == sequence ? 1 : 0;
        return new HighWaterMark(directory, MappedFile.open(path(directory), BYTES), storageId, sequence, next);
    }

    /** Returns the {@link #sequence()} of a directory. Writes nothing. */
    public static long read(Path directory, long storageId) throws IOException {
        return sequence(directory, content(directory), storageId);
    }

    /** Returns the mark of whichever storage has written the file, or -1 if there is no valid one. */
    public static long readAny(Path directory) throws IOException {
        if (isMissing(directory)) {
            return -1;
        }
        byte[] content = content(directory);
        ByteBuffer ids = ByteBuffer.wrap(content);
        return Math.max(slotValue(content, 0, ids.getLong(0)), slotValue(content, 1, ids.getLong(SLOT_DISTANCE)));
    }

    public static Path path(Path directory) {
        return directory.resolve("MARK");
    }

    private static boolean isMissing(Path directory) {
        return Files.notExists(path(directory)) || Files.isDirectory(path(directory));
    }

    private static byte[] content(Path directory) throws IOException {
        if (isMissing(directory)) {
            throw Refusals.damaged(directory, "its file MARK is missing");
        }
        try (InputStream in = Files.newInputStream(path(directory))) {
            return Arrays.copyOf(in.readNBytes(BYTES), BYTES);
        }
    }

    private static long sequence(Path directory, byte[] content, long storageId) throws UnusableStorageException {
        long sequence = Math.max(slotValue(content, 0, storageId), slotValue(content, 1, storageId));
        if (sequence < 0) {
            throw Refusals.damaged(directory, "its file MARK is damaged or belongs to another storage");
        }
        return sequence;
    }

    /** Returns the sequence number in a slot, or -1 if the slot is invalid. */
    private static long slotValue(byte[] content, int index, long storageId) {
        byte[] slot = Arrays.copyOfRange(content, index * SLOT_DISTANCE, index * SLOT_DISTANCE + SLOT_BYTES);
        long found = ByteBuffer.wrap(slot).getLong(Long.BYTES);
        return Arrays.equals(slot, slot(storageId, found)) ? found : -1;
    }

    /** Returns the sequence number of the last record that is known to have been acknowledged. */
    public synchronized long sequence() {
        return sequence;
    }

    /** Sets the mark. Call this when the write is on disk, before it is acknowledged. */
    public synchronized void put(long acknowledged) {
        file.put(next * SLOT_DISTANCE, slot(storageId, acknowledged));
        sequence = acknowledged;
        next = 1 - next;
    }

    /** Returns whether the last start has synced and filled these very files. */
    public boolean isStamped() throws IOException {
        return Arrays.equals(content(directory), STAMP_AT, STAMP_AT + STAMP_BYTES, currentStamp(), 0, STAMP_BYTES);
    }

    /** Reports that all files are synced and filled. */
    public synchronized void allowStamp() {
        isStampAllowed = true;
    }

    /** Sets the stamp if it is allowed. Call this after the identity was written. A lost stamp costs only time. */
    public synchronized void stamp() throws IOException {
        if (isStampAllowed) {
            file.put(STAMP_AT, currentStamp());
        }
    }

    private byte[] currentStamp() throws IOException {
        Path identity = Identity.path(directory);
        boolean isUnix = identity.getFileSystem().supportedFileAttributeViews().contains("unix");
        FileTime changed = (FileTime) Files.getAttribute(identity, isUnix ? "unix:ctime" : "creationTime");
        long inode = isUnix ? (Long) Files.getAttribute(identity, "unix:ino") : 0;
        return ByteBuffer.allocate(STAMP_BYTES)
                .putLong(inode)
                .putLong(changed.to(TimeUnit.NANOSECONDS))
                .array();
    }

    public void sync() throws IOException {
        file.sync();
    }

    @Override
    public void close() {
        file.close();
    }
}
