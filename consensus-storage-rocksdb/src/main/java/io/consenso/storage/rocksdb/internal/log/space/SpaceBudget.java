// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.space;

import io.consenso.ForeignText;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.file.SharedVolume;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Divides the volume of a storage. Everything that takes space asks here first. Thread-safe.
 *
 * <ul>
 *   <li>The <i>reserve</i> is an eighth of the volume, or {@code RocksOptions.freeBytesMin}. With less free space,
 *       commands are refused. Commands in progress may use one half of it, and steps that free space all of it.
 *   <li>States in RocksDB <i>claim</i> the space for their flushes and compactions, which does not count as free.
 *   <li>The journal gets a quarter of the volume, up to {@code RocksOptions.journalBytesMax}.
 *   <li>Space is <i>short</i> when the logs take more than is free above the reserve. Until then, RocksDB has room to
 *       rewrite all its tables. From then on, the {@code Reclaimer} frees space.
 * </ul>
 *
 * <p>Each start takes one block of the journal, and the storage keeps a sixty-fourth of a file for that. So with the
 * default options, a node starts at least 15 times on a disk that stays full.
 */
public final class SpaceBudget implements SharedVolume {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);
    private static final long MIB = 1L << 20;

    /** This holds the largest write of a node with default options, two files of the journal, and the reserve. */
    static final long VOLUME_BYTES_MIN = 96 * MIB;

    /** Each step needs some blocks besides its data, for example for a manifest. */
    public static final long OVERHEAD_BYTES = MIB / 4;

    /** The journal consists of this many files at its maximum size, unless they would be too small or too large. */
    private static final int SEGMENTS = 16;

    /** A node writes about this much after it has noticed that space is low. */
    private static final long SEGMENT_BYTES_MIN = 4 * MIB;

    /** A checkpoint keeps a file in memory. */
    private static final long SEGMENT_BYTES_MAX = 16 * MIB;

    private static final long VALID_NANOS = Duration.ofMillis(100).toNanos();

    private final String name;
    private final Volume volume;
    private final Limits limits;
    private final long segmentBytes;
    private volatile long totalBytes;
    private volatile long claimedBytes;
    private volatile long stateClaimBytes;
    private volatile long releasedBytes;
    private volatile Pressure pressure = Pressure.NONE;
    private @Nullable ReserveRelease release;
    private volatile boolean isEnough = true;
    private volatile long measuredAtNanos = System.nanoTime() - VALID_NANOS;

    /**
     * What the options say about space.
     *
     * @param isFreeBytesMinSet false if {@code freeBytesMin} is the default, which is less on a small volume
     */
    public record Limits(long journalBytesMax, long freeBytesMin, boolean isFreeBytesMinSet) {}

    /** @param name the node and the directory, for messages */
    public SpaceBudget(String name, Volume volume, Limits limits) {
        this.name = name;
        this.volume = volume;
        this.limits = limits;
        totalBytes = volume.totalBytes().getAsLong();
        if (limits.journalBytesMax() > journalBytesMax()
                && limits.journalBytesMax() != RocksOptions.defaults().journalBytesMax()) {
            LOG.warn(
                    "{}: journalBytesMax is cut to {} MiB, a quarter of the volume. Use a larger volume, or lower the option",
                    name,
                    journalBytesMax() / MIB);
        }
        // A power of two, because some file systems report a size that varies.
        long share = Long.highestOneBit(totalBytes) / SEGMENTS;
        long fitting = Math.max(share / 4, Math.min(SEGMENT_BYTES_MIN, share));
        long bytes = Math.min(limits.journalBytesMax() / SEGMENTS, Math.min(SEGMENT_BYTES_MAX, fitting));
        segmentBytes = Math.max(1, bytes / Blocks.BYTES) * Blocks.BYTES;
    }

    /** Refuses a volume that is too small for a new storage, unless the options are made for it. */
    public void requireVolume(Path directory) throws UnusableStorageException {
        long needed = Math.min(VOLUME_BYTES_MIN, limits.journalBytesMax());
        if (totalBytes < needed && !limits.isFreeBytesMinSet()) {
            throw Refusals.of(
                    UnusableStorageException.Kind.FULL,
                    directory,
                    "a new storage needs a volume of at least " + show(needed) + ", this one has " + show(totalBytes));
        }
    }

    /** Returns the size of a usual file of the journal. */
    public long segmentBytes() {
        return segmentBytes;
    }

    public long journalBytesMax() {
        return Math.min(limits.journalBytesMax(), totalBytes / 4);
    }

    private long reserveBytes() {
        return limits.isFreeBytesMinSet() ? limits.freeBytesMin() : Math.min(limits.freeBytesMin(), totalBytes / 8);
    }

    /** Returns what snapshots must leave free. */
    public DiskReserve forSnapshots() {
        return new DiskReserve(Math.max(reserveBytes(), 2 * segmentBytes), volume.freeBytes());
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public long freeBytes() {
        return volume.freeBytes().getAsLong();
    }

    /** Returns what the files of states may take. */
    long availableBytes() {
        return availableBytesForFetch() - stateClaimBytes;
    }

    /** The claim counts, because a fetch replaces a state. So does a release, because the new state can be smaller. */
    long availableBytesForFetch() {
        return freeBytes() - forSnapshots().bytes() + releasedBytes;
    }

    private long unclaimedBytes() {
        return freeBytes() - stateClaimBytes;
    }

    @Override
    public long floorBytes() {
        return Math.max(Math.min(reserveBytes(), totalBytes / 8) / 4, segmentBytes);
    }

    @Override
    public void claimForStates(long bytes) {
        stateClaimBytes = bytes;
    }

    @Override
    public Pressure pressure() {
        return pressure;
    }

    /** Looks for the requests of an operator in this directory from now on; see {@link ReserveRelease}. */
    public synchronized void acceptReleases(Path directory) {
        release = new ReserveRelease(name, directory);
    }

    /** Returns whether space would be short if the logs took so many bytes, and so many more were written. */
    public boolean isShort(long logBytes, long moreBytes) {
        return unclaimedBytes() - moreBytes - logBytes < reserveBytes();
    }

    /** What a step does to the free space in the end. */
    public enum Use {
        /** It makes room for more entries. */
        GROWING,

        /** It frees at least as much as it takes. */
        FREEING
    }

    /** Returns whether a step may write so many bytes now. */
    public boolean allows(Use use, long bytes) {
        return freeBytes() >= neededBytes(use, bytes);
    }

    /** Throws unless a step may write so many bytes now. */
    public void require(Use use, long bytes) throws StorageFullException {
        long needed = neededBytes(use, bytes);
        long free = freeBytes();
        if (free < needed) {
            throw new StorageFullException("the log needs " + show(needed) + " of free space and has " + show(free));
        }
    }

    private long neededBytes(Use use, long bytes) {
        // A reserve that is set far too high refuses commands, but must not stop elections.
        long kept = use == Use.GROWING ? Math.min(reserveBytes(), totalBytes / 8) / 2 : 0;
        return bytes + kept + (use == Use.GROWING ? 2 : 1) * OVERHEAD_BYTES;
    }

    /** Keeps commands from the space that a long step will write. The step passes 0 when it has ended. */
    public void claim(long bytes) {
        claimedBytes = bytes;
        measure();
    }

    /** Returns a recent result of {@link #measure}. */
    public boolean isEnough() {
        return System.nanoTime() - measuredAtNanos < VALID_NANOS ? isEnough : measure();
    }

    /** Returns whether enough space is free for commands now. Logs each change. */
    public synchronized boolean measure() {
        totalBytes = volume.totalBytes().getAsLong();
        long free = Math.max(0, unclaimedBytes() - claimedBytes);
        long reserve = release == null ? reserveBytes() : release.update(reserveBytes(), free);
        releasedBytes = reserveBytes() - reserve;
        pressure = pressureAt(free);
        if (isEnough && free < reserve) {
            isEnough = false;
            LOG.warn(
                    "{} has only {} MiB free. This node accepts commands again when {} MiB are free; no restart is needed",
                    name,
                    free / MIB,
                    reserve / MIB + reserve / 4 / MIB);
        } else if (!isEnough && free - reserve >= reserve / 4) {
            isEnough = true;
            LOG.info("{} has {} MiB free; this node accepts commands again", name, free / MIB);
        }
        measuredAtNanos = System.nanoTime();
        return isEnough;
    }

    private Pressure pressureAt(long free) {
        if (release != null && release.isRecent()) {
            return release.isActive() ? Pressure.URGENT : Pressure.SHORT;
        }
        return free / 2 < Math.max(reserveBytes(), stateClaimBytes) ? Pressure.SHORT : Pressure.NONE;
    }

    private static String show(long bytes) {
        return bytes < 16 * MIB ? (bytes >> 10) + " KiB" : bytes / MIB + " MiB";
    }

    @Override
    public String toString() {
        return name;
    }
}
