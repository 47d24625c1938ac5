// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Searches and reads the segments of one history, which may overlap and have gaps. Not thread-safe. */
final class ArchivedLog {
    private static final long INDEX_MAX = 1L << 60;

    final Folder folder;

    // A reader that continues after this index needs no new listing.
    private long readIndex;
    private Folder.@Nullable Listing ahead;

    ArchivedLog(Folder folder) {
        this.folder = folder;
    }

    /** Lists the segments that end after this index, in the order of their ends. */
    Folder.Listing segmentsAfter(long index) {
        return folder.list(Segment.NAME, Segment.prefix(Math.min(index, INDEX_MAX) + 1));
    }

    /** Returns whether a segment has entry 1, and no entry after this one. */
    boolean beginsWithin(long index) throws IOException {
        Folder.Listing listing = segmentsAfter(0);
        for (Segment segment = Segment.next(listing);
                segment != null && segment.last().index() <= index && Segment.isSameFolder(1, segment.first());
                segment = Segment.next(listing)) {
            if (segment.first() == 1) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last end of a segment that the moment includes, or else {@code from}. Gallops, and then bisects. */
    LogPoint lastEnd(LogPoint from, Moment moment) throws IOException {
        LogPoint low = from;
        long high = Math.min(moment.index(), INDEX_MAX);
        for (long step = 0; low.index() < high; step = Math.min(16 * step + 15, INDEX_MAX / 16)) {
            long probe = low.index() + Math.min(step, (high - low.index()) / 2);
            Segment found = Segment.next(segmentsAfter(probe));
            if (found != null && found.last().index() > probe && moment.includes(found.last())) {
                low = found.last();
            } else {
                high = probe;
            }
        }
        return low;
    }

    /** Returns the rest of an intact segment with the next entry, or nothing if no segment has it. */
    List<Entry> entriesAfter(long index) throws IOException {
        Folder.Listing listing = ahead;
        ahead = null;
        List<ArchiveDamageException> damage = new ArrayList<>();
        List<Entry> entries = listing != null && index == readIndex ? read(listing, index, damage) : List.of();
        if (entries.isEmpty()) {
            entries = read(segmentsAfter(index), index, damage);
        }
        if (entries.isEmpty() && !damage.isEmpty()) {
            throw new ArchiveDamageException("cannot read the log after entry " + index + ": "
                    + damage.getFirst().getMessage());
        }
        return entries;
    }

    private List<Entry> read(Folder.Listing listing, long index, List<ArchiveDamageException> damage)
            throws IOException {
        for (Segment segment = Segment.next(listing);
                segment != null
                        && Segment.isSameFolder(index + 1, segment.last().index());
                segment = Segment.next(listing)) {
            if (segment.first() <= index + 1 && index < segment.last().index()) {
                listing.expectRest();
                try {
                    List<Entry> entries = segment.read(folder);
                    ahead = listing;
                    readIndex = segment.last().index();
                    return entries.subList((int) (index + 1 - segment.first()), entries.size());
                } catch (ArchiveDamageException e) {
                    // Another leader may have written the same entries.
                    damage.add(e);
                }
            }
        }
        return List.of();
    }
}
