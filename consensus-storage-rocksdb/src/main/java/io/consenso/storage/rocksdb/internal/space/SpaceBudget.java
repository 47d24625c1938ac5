// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import io.consenso.ForeignText;
import io.consenso.internal.disk.SpaceState;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides who may take space on the volume of a storage, and how full it is. Everything that takes space asks {@link
 * #roomFor} first, which has the table of what each {@link Use} must leave free. Thread-safe.
 *
 * <ul>
 *   <li>The <i>reserve</i> is an eighth of the volume, or {@code RocksOptions.freeBytesMin}.
 *   <li>States in RocksDB <i>claim</i> the space for their flushes and compactions; see {@link States}.
 *   <li>The journal gets a quarter of the volume, up to {@code RocksOptions.journalBytesMax}.
 *   <li>An operator can <i>release</i> half of the reserve, so that the application can delete data. That alone may not
 *       help, because the claim still grows after the last command, and compactions take space for a while. So for an
 *       hour, commands may also use the claim, until the logs and states have grown by an <i>allowance</i>.
 * </ul>
 *
 * <p>Each start takes one block of the journal, and the storage keeps a sixty-fourth of a file for that. So with the
 * default options, a node starts at least 15 times on a disk that stays full.
 */
public final class SpaceBudget {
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

    /** The size of a file is a multiple of the journal's blocks. */
    private static final long BLOCK_BYTES = 4096;

    /** A manual compaction may write this much before it is cancelled. */
    private static final long CANCEL_BYTES = 4 * MIB;

    private static final long VALID_NANOS = Duration.ofMillis(100).toNanos();
    private static final long RELEASE_NANOS = Duration.ofHours(1).toNanos();

    private final String name;
    private final Volume volume;
    private final Limits limits;
    private final long segmentBytes;
    private volatile long totalBytes;
    private volatile States states = States.NONE;
    private volatile long logBytes;
    private volatile long logClaimBytes;
    private volatile @Nullable Release release;
    private volatile SpaceState state = SpaceState.ENOUGH;
    private volatile long measuredAtNanos = System.nanoTime() - VALID_NANOS;
    private @Nullable ReleaseRequests requests;

    /** What takes space. */
    public enum Use {
        /** New commands. */
        COMMANDS,

        /** Entries that a snapshot could replace, and RocksDB's automatic compactions of the log. */
        LOG_HISTORY,

        /** Room for more entries, such as those of the commands in progress. */
        LOG_GROWTH,

        /** A step that frees at least as much as it takes, or that an election needs. */
        CLEANUP,

        /** A snapshot that is a stream. */
        SNAPSHOT,

        /** The files of a fetched snapshot. They replace a state, which then needs no compaction. */
        FETCH,

        /** What a state can do without, such as old events and the rewrite for an erasure. */
        STATE_FILES,

        /** The start of an automatic compaction of a state. It cannot be stopped in time, so all of it must fit. */
        AUTO_COMPACTION,

        /** An automatic compaction that is running. Keys expire only within the same room, so their deletions fit. */
        AUTO_COMPACTION_REST,

        /** A manual compaction of a state, which is cancelled when its room ends. */
        MANUAL_COMPACTION
    }

    /**
     * What the states in RocksDB take and claim.
     *
     * @param storedBytes their rows in files and memtables, without the files that compactions write or have replaced
     * @param compactionBytes the two largest compactions that may come next, because RocksDB runs two at a time
     */
    public record States(long storedBytes, long memtableBytes, long compactionBytes) {
        public static final States NONE = new States(0, 0, 0);

        /**
         * Returns what an automatic compaction may write after an abort. That is up to a thousand rows, so a small
         * compaction needs a larger part of its size: two thirds up to 16 MiB, and otherwise a quarter.
         */
        public long marginBytes() {
            return Math.max(compactionBytes / 4, Math.min(compactionBytes * 2 / 3, 16 * MIB));
        }

        long claimBytes() {
            return memtableBytes + compactionBytes + marginBytes();
        }
    }

    /**
     * A release of the last hour.
     *
     * @param keptBytes what remains of the reserve
     * @param allowanceBytes by how much {@link #demandBytes} may grow. Commands leave as much free, because the release
     *     has divided what was free into two halves. It is at least what the commands in progress need
     * @param baseBytes the demand at the request, or when commands last needed no release
     */
    private record Release(long atNanos, long keptBytes, long allowanceBytes, long baseBytes) {}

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
        segmentBytes = Math.max(1, bytes / BLOCK_BYTES) * BLOCK_BYTES;
    }

    /** Returns a budget without a reserve, for files outside a storage. */
    public static SpaceBudget of(Path directory) {
        Limits limits = new Limits(RocksOptions.defaults().journalBytesMax(), 0, true);
        return new SpaceBudget(directory.toString(), Volume.of(directory), limits);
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

    public long totalBytes() {
        return totalBytes;
    }

    /** Returns how many more bytes a use may take now. The result is negative if even that much is missing. */
    public long roomFor(Use use) {
        long free = volume.freeBytes().getAsLong();
        States now = states;
        long reserve = reserveBytes();
        long ofSnapshots = Math.max(reserve, 2 * segmentBytes);
        long released = reserve - keptBytes();
        return switch (use) {
            case COMMANDS -> Math.max(unclaimed(free) - keptBytes(), allowance(free));
            case LOG_HISTORY -> free - now.claimBytes() - reserve;
            case LOG_GROWTH -> free - cappedReserveBytes() / 2 - 2 * OVERHEAD_BYTES;
            case CLEANUP -> free - OVERHEAD_BYTES;
            case SNAPSHOT -> free - ofSnapshots;
            case FETCH -> free - ofSnapshots + released;
            case STATE_FILES -> free - now.claimBytes() - ofSnapshots + released;
            case AUTO_COMPACTION -> free - keptFromCompactions(0) - now.compactionBytes();
            case AUTO_COMPACTION_REST -> free - keptFromCompactions(now.marginBytes());
            case MANUAL_COMPACTION -> free - keptFromCompactions(Math.min(now.marginBytes(), CANCEL_BYTES));
        };
    }

    private long reserveBytes() {
        return Math.min(limits.freeBytesMin(), limits.isFreeBytesMinSet() ? Long.MAX_VALUE / 4 : totalBytes / 8);
    }

    /** A reserve that is set far too high refuses commands, but must not stop elections and compactions. */
    private long cappedReserveBytes() {
        return Math.min(reserveBytes(), totalBytes / 8);
    }

    private long keptBytes() {
        Release last = release;
        return last == null ? reserveBytes() : last.keptBytes();
    }

    /** Returns what the log and the commands in progress need in any case. */
    private long floorBytes() {
        return Math.max(cappedReserveBytes() / 4, segmentBytes);
    }

    private long unclaimed(long free) {
        return Math.max(0, free - states.claimBytes() - logClaimBytes);
    }

    /** Returns how much of the claim commands may still use. */
    private long allowance(long free) {
        Release last = release;
        States now = states;
        if (last == null || now.storedBytes() == 0) {
            return Long.MIN_VALUE;
        }
        long grown = demandBytes() - last.baseBytes();
        return Math.min(
                last.allowanceBytes() - grown, free - now.memtableBytes() - logClaimBytes - last.allowanceBytes());
    }

    /**
     * Returns what the logs and states take, with the compactions that they need. A new row also enlarges the next
     * compaction, so it counts twice, and commands which add data cannot take the room for the sweep. No flush or
     * compaction raises the result.
     */
    private long demandBytes() {
        States now = states;
        return logBytes + now.storedBytes() + now.memtableBytes() + now.compactionBytes();
    }

    /** While commands have an allowance, compactions leave them what they need, and up to a file of the journal more. */
    private long keptFromCompactions(long marginBytes) {
        Release last = release;
        long allowance =
                last == null || demandBytes() - last.baseBytes() > last.allowanceBytes() ? 0 : last.allowanceBytes();
        long ofCommands = allowance + Math.min(allowance / 2, segmentBytes);
        return states.memtableBytes() + Math.max(floorBytes() + marginBytes, ofCommands);
    }

    /** Returns whether a use may take so many bytes now. */
    public boolean allows(Use use, long bytes) {
        return roomFor(use) >= bytes;
    }

    /** Throws unless a step of the log may take so many bytes now. */
    public void require(Use use, long bytes) throws StorageFullException {
        long missing = bytes - roomFor(use);
        if (missing > 0) {
            long free = volume.freeBytes().getAsLong();
            throw new StorageFullException(
                    "the log needs " + show(free + missing) + " of free space and has " + show(free));
        }
    }

    /**
     * Throws unless the missing bytes of a snapshot fit. A small snapshot only needs to leave its own length free,
     * because the log cannot shrink without it.
     */
    public void requireSnapshot(Path snapshot, long length, long missing) throws IOException {
        long free = volume.freeBytes().getAsLong();
        long kept = Math.min(free - roomFor(Use.SNAPSHOT), length);
        if (free - missing < kept) {
            throw new StorageFullException("not enough disk space for snapshot " + snapshot + ": it needs " + missing
                    + " more bytes, " + free + " are free, and " + kept + " of them are reserved for the log");
        }
    }

    /** Records what the states take and claim now. */
    public void setStates(States measured) {
        states = measured;
    }

    /** Reports that the last {@link #setStates} includes a state that has just opened. Its rows do not count as growth. */
    public synchronized void onStateOpened() {
        Release last = release;
        if (last != null) {
            release = new Release(last.atNanos(), last.keptBytes(), last.allowanceBytes(), demandBytes());
        }
    }

    /** Records the size of the logs, and of the largest snapshot that is a stream. */
    public void setLogBytes(long bytes) {
        logBytes = bytes;
    }

    /** Keeps commands from the space that a compaction of the log will write. Pass 0 when it has ended. */
    public void claimForLog(long bytes) {
        logClaimBytes = bytes;
        measure();
    }

    /** Looks for the requests of an operator in this directory from now on. */
    public synchronized void acceptReleases(Path directory) {
        requests = new ReleaseRequests(name, directory);
    }

    /** Returns whether the space has not returned since a recent release, so that any deleted row is worth a compaction. */
    public boolean awaitsDeletions() {
        return release != null && state.isNearlyFull();
    }

    /** Returns the result of the last {@link #measure}. */
    public SpaceState state() {
        return state;
    }

    /** Measures, unless the last result is recent. */
    public SpaceState recentState() {
        return System.nanoTime() - measuredAtNanos < VALID_NANOS ? state : measure();
    }

    /** Takes the request of an operator, and decides the state. Logs when commands are refused, and accepted again. */
    public synchronized SpaceState measure() {
        totalBytes = volume.totalBytes().getAsLong();
        long free = volume.freeBytes().getAsLong();
        updateRelease(free);
        boolean wasRefusing = state.refusesCommands();
        state = decide(unclaimed(free), roomFor(Use.COMMANDS) - (wasRefusing ? keptBytes() / 4 : 0));
        if (state.refusesCommands() && !wasRefusing) {
            LOG.warn(
                    "{} has only {} MiB free. This node accepts commands again when {} MiB are free; no restart is needed",
                    name,
                    unclaimed(free) / MIB,
                    keptBytes() / MIB + keptBytes() / 4 / MIB);
        } else if (wasRefusing && !state.refusesCommands()) {
            LOG.info("{} has {} MiB free; this node accepts commands again", name, unclaimed(free) / MIB);
        }
        measuredAtNanos = System.nanoTime();
        return state;
    }

    private SpaceState decide(long unclaimed, long roomForCommands) {
        if (roomForCommands < 0) {
            return SpaceState.LOW;
        } else if (release != null) {
            return unclaimed / 2 < reserveBytes() ? SpaceState.RELEASED : SpaceState.SCARCE;
        }
        return unclaimed / 2 < Math.max(reserveBytes(), states.claimBytes()) ? SpaceState.SCARCE : SpaceState.ENOUGH;
    }

    private void updateRelease(long free) {
        Release last = release;
        long reserve = reserveBytes();
        long demand = demandBytes();
        if (requests != null && requests.take()) {
            // Each request halves the rest of the reserve, so that commands which add data never get all of it.
            long kept = Math.max(reserve / 256, Math.min(keptBytes(), free - states.memtableBytes()) / 2);
            release = new Release(System.nanoTime(), kept, Math.max(kept, floorBytes()), demand);
            LOG.warn("{} keeps only {} MiB in reserve; delete data now", name, kept / MIB);
            if (roomFor(Use.COMMANDS) < 0 || (roomFor(Use.MANUAL_COMPACTION) < 0 && states.storedBytes() > 0)) {
                LOG.warn("{} may be too full even for deletions; if they do not help, enlarge the volume", name);
            }
        } else if (last != null && System.nanoTime() - last.atNanos() >= RELEASE_NANOS) {
            release = null;
        } else if (last != null && unclaimed(free) >= reserve) {
            long kept = unclaimed(free) / 2 >= reserve ? reserve : last.keptBytes();
            release = new Release(last.atNanos(), kept, last.allowanceBytes(), demand);
        }
        if (last != null && last.keptBytes() < reserve && keptBytes() == reserve) {
            LOG.info("{} keeps its whole reserve again", name);
        }
    }

    private static String show(long bytes) {
        return bytes < 16 * MIB ? (bytes >> 10) + " KiB" : bytes / MIB + " MiB";
    }

    @Override
    public String toString() {
        return name;
    }
}
