// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.ReservedRows.Family;
import io.consenso.internal.disk.RowChecksum;
import io.consenso.runtime.proto.StoredEventRun;
import io.consenso.runtime.proto.StoredFeed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps events in the database of the state. A block is one row, whose key is its end and its start, each as an index in
 * eight bytes and an ordinal in four. The log times of its first and last event follow, except in the rows that release 0.7
 * or an earlier one has written. Blocks are dropped in <em>runs</em> of about a 32nd of all. The header of a snapshot
 * lists the runs, so dropping a run reads nothing. Apply lane only, unless a method says otherwise.
 */
final class DiskEvents implements OlderEvents {
    private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;
    private static final int KEY_BYTES = 2 * PLACE_BYTES + 2 * Long.BYTES;
    private static final int RUNS = 32;

    /** How much one call reads to drop a part of a run. */
    private static final int TRIM_BYTES = 256 << 10;

    /**
     * From this many runs on, only its size ends a run, and not its age. Otherwise the list of runs would keep growing
     * while a consumer holds old events.
     */
    private static final int TIMED_RUNS_MAX = 1_024;

    private final ReservedRows rows;
    private final long runMillis;
    private final ArrayDeque<Run> runs = new ArrayDeque<>();
    private long bytes;
    private volatile @Nullable Place keptFrom;

    /** Describes the first block once it has been read, so that it is not read again until it may go. */
    private @Nullable Run firstBlock;

    /** Consecutive blocks, with the sum of their checksums. */
    record Run(Place end, long bytes, long checksum, long firstMillis, long lastMillis) {
        Run and(Run next) {
            return new Run(
                    next.end,
                    bytes + next.bytes,
                    checksum + next.checksum,
                    firstMillis,
                    Math.max(lastMillis, next.lastMillis));
        }
    }

    /** Reads nothing yet, because the files of a snapshot open after its header is restored. */
    DiskEvents(ReservedRows rows, StoredFeed stored, long retentionMillis) {
        this.rows = rows;
        runMillis = retentionMillis / RUNS;
        for (StoredEventRun run : stored.getDiskRunsList()) {
            runs.add(new Run(
                    Place.ofStored(run.getEnd()),
                    run.getBytes(),
                    run.getChecksum(),
                    run.getFirstMillis(),
                    run.getLastMillis()));
        }
        bytes = runs.stream().mapToLong(Run::bytes).sum();
        if (!runs.isEmpty()) {
            beginAt(Place.ofStored(stored.getDiskFrom()));
        }
    }

    private void beginAt(Place start) {
        keptFrom = runs.isEmpty() ? null : start;
        firstBlock = null;
    }

    @Override
    public void append(EventBlock block) {
        byte[] key = put(put(ByteBuffer.allocate(KEY_BYTES), block.end()), block.start())
                .putLong(block.firstMillis())
                .putLong(block.lastMillis())
                .array();
        byte[] value = block.events().toArray();
        rows.append(Family.EVENTS, key, value);
        Run added =
                new Run(block.end(), value.length, RowChecksum.of(key, value), block.firstMillis(), block.lastMillis());
        Run last = runs.peekLast();
        runs.add(
                last == null || isComplete(last, added)
                        ? added
                        : runs.removeLast().and(added));
        bytes += value.length;
        if (last == null) {
            beginAt(block.start());
        }
    }

    private boolean isComplete(Run run, Run next) {
        return run.bytes() >= bytes / RUNS
                || (next.lastMillis() - run.firstMillis() > runMillis && runs.size() < TIMED_RUNS_MAX);
    }

    /** Drops the oldest runs as long as the condition holds for a run and the size of the later ones. */
    void dropWhile(BiPredicate<Run, Long> mayGo) {
        long dropped = bytesWhile(mayGo);
        if (dropped > 0) {
            rows.deleteBelow(Family.EVENTS, removeRuns(dropped));
        }
    }

    /**
     * A run usually spans at most a 32nd of the retention, and goes as a whole. Its first blocks go earlier for an exact drop,
     * or if it is longer, as after the retention was shortened.
     */
    @Override
    public long dropBefore(long keptMillis, boolean isExact, BiPredicate<Place, Long> mayGo) {
        BiPredicate<Run, Long> isDue = (part, later) -> part.lastMillis() < keptMillis && mayGo.test(part.end(), later);
        dropWhile(isDue);
        long slackMillis = isExact ? 0 : runMillis;
        if (oldestMillis() < keptMillis - slackMillis
                && (firstBlock == null || isDue.test(firstBlock, bytes - firstBlock.bytes()))) {
            trimFirstRun(isDue);
        }
        Run first = runs.peekFirst();
        if (first == null) {
            return Long.MAX_VALUE;
        }
        long partMillis = Math.min(first.lastMillis(), first.firstMillis() + slackMillis);
        if (firstBlock != null) {
            return Math.max(partMillis, firstBlock.lastMillis());
        }
        boolean hasMoreToTrim = first.firstMillis() < keptMillis - slackMillis;
        return hasMoreToTrim ? keptMillis : partMillis;
    }

    /** Drops the first blocks of the first run. Its last block stays, because {@link #dropWhile} drops that together with the run. */
    private void trimFirstRun(BiPredicate<Run, Long> mayGo) {
        Place before = Objects.requireNonNull(keptFrom);
        Place start = before;
        Run next = null;
        for (Map.Entry<byte[], byte[]> row : rows.readAppended(Family.EVENTS, firstKeyBeyond(start), TRIM_BYTES)) {
            Run run = runs.removeFirst();
            Run block = blockOf(row, run);
            boolean goes = block.end().isBefore(run.end()) && mayGo.test(block, bytes - block.bytes());
            runs.addFirst(new Run(
                    run.end(),
                    run.bytes() - (goes ? block.bytes() : 0),
                    run.checksum() - (goes ? block.checksum() : 0),
                    block.firstMillis(),
                    run.lastMillis()));
            if (!goes) {
                next = block;
                break;
            }
            bytes -= block.bytes();
            start = block.end();
        }
        if (before.isBefore(start)) {
            beginAt(start);
            rows.deleteBelow(Family.EVENTS, firstKeyBeyond(start));
        }
        firstBlock = next;
    }

    /**
     * Describes the first block of a run. If its key has no times, it gets those of the run. The last block of a run always gets
     * the run's last time, because it can go only when the whole run may.
     */
    private static Run blockOf(Map.Entry<byte[], byte[]> row, Run run) {
        ByteBuffer key = ByteBuffer.wrap(row.getKey());
        Place end = new Place(key.getLong(), key.getInt());
        boolean hasTimes = key.limit() == KEY_BYTES;
        return new Run(
                end,
                row.getValue().length,
                RowChecksum.of(row.getKey(), row.getValue()),
                hasTimes ? key.getLong(2 * PLACE_BYTES) : run.firstMillis(),
                hasTimes && end.isBefore(run.end()) ? key.getLong(2 * PLACE_BYTES + Long.BYTES) : run.lastMillis());
    }

    /**
     * Drops runs like {@link #dropWhile}, and frees their space soon. Returns false and drops nothing if they have fewer
     * bytes than given, or if the volume is too full to free any.
     */
    boolean freeWhile(BiPredicate<Run, Long> mayGo, long bytesMin) {
        long dropped = bytesWhile(mayGo);
        if (dropped < bytesMin || !rows.canFree(Family.EVENTS)) {
            return false;
        }
        rows.freeBelow(Family.EVENTS, removeRuns(dropped));
        return true;
    }

    private long bytesWhile(BiPredicate<Run, Long> mayGo) {
        long later = bytes;
        for (Run run : runs) {
            if (!mayGo.test(run, later - run.bytes())) {
                break;
            }
            later -= run.bytes();
        }
        return bytes - later;
    }

    /** Forgets the oldest runs, which have this size. Returns the first key that stays. */
    private byte[] removeRuns(long droppedBytes) {
        long later = bytes - droppedBytes;
        Run oldest;
        do {
            oldest = runs.remove();
            bytes -= oldest.bytes();
        } while (bytes > later);
        beginAt(oldest.end());
        return firstKeyBeyond(oldest.end());
    }

    @Override
    public @Nullable Place keptFrom() {
        return keptFrom;
    }

    /** Returns the size of the events. */
    long bytes() {
        return bytes;
    }

    /** Returns about how much of the volume the events take after compression. */
    long storedBytes() {
        return (long) (bytes * rows.compressedFraction(Family.EVENTS));
    }

    @Override
    public long oldestMillis() {
        return runs.isEmpty() ? Long.MAX_VALUE : runs.getFirst().firstMillis();
    }

    /** The rows may be dropped or replaced meanwhile, so only their keys prove that no event is missing. */
    @Override
    public List<Part> read(Place from, int wanted) {
        List<Part> blocks = new ArrayList<>();
        Place next = from;
        for (Map.Entry<byte[], byte[]> row : rows.readAppended(Family.EVENTS, firstKeyBeyond(from), wanted)) {
            ByteBuffer key = ByteBuffer.wrap(row.getKey());
            Place end = new Place(key.getLong(), key.getInt());
            if (next.isBefore(new Place(key.getLong(), key.getInt()))) {
                break;
            }
            blocks.add(new Part(Bytes.wrap(row.getValue()), end));
            next = end;
        }
        return blocks;
    }

    private static byte[] firstKeyBeyond(Place place) {
        return put(ByteBuffer.allocate(PLACE_BYTES), new Place(place.index(), place.ordinal() + 1))
                .array();
    }

    private static ByteBuffer put(ByteBuffer key, Place place) {
        return key.putLong(place.index()).putInt(place.ordinal());
    }

    /** See {@link Feed#digestible}. */
    ReplicatedState.Snapshot digestible() {
        long appended = runs.stream().mapToLong(Run::checksum).sum();
        ReservedRows.View view = rows.view();
        return new ReplicatedState.Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                long difference = appended;
                for (var found = view.all(Family.EVENTS).iterator(); found.hasNext(); ) {
                    Map.Entry<byte[], byte[]> row = found.next();
                    difference -= RowChecksum.of(row.getKey(), row.getValue());
                    // Throws if the check is cancelled.
                    out.write(row.getKey(), 0, 0);
                }
                if (difference != 0) {
                    Bytes.ofLong(difference).writeTo(out);
                }
            }

            @Override
            public void release() {
                view.release();
            }
        };
    }

    void capture(StoredFeed.Builder stored) {
        Place start = keptFrom;
        if (start != null) {
            stored.setDiskFrom(start.stored());
        }
        runs.forEach(run -> stored.addDiskRuns(StoredEventRun.newBuilder()
                .setEnd(run.end().stored())
                .setBytes(run.bytes())
                .setChecksum(run.checksum())
                .setFirstMillis(run.firstMillis())
                .setLastMillis(run.lastMillis())));
    }
}
