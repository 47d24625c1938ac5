// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;

/** Reads the objects of a history to find out what can be restored. A file that snapshots share is read once. */
public final class Verification {
    private static final int PROBLEMS_MAX = 100;

    /** A history that ran for longer, and has no snapshot, has probably lost it. */
    private static final long FIRST_UPLOAD_MILLIS_MAX = 3_600_000;

    private final ArchivedHistory history;
    private final Map<StoredPart, Optional<String>> damageOfParts = new HashMap<>();
    private final Set<String> damage = new TreeSet<>();

    /**
     * What a history contains.
     *
     * @param ranges in order, with a gap between each two
     * @param problems the first damaged or missing objects, and whether the end is lost. A gap that a snapshot has ended is
     *     none
     */
    public record Report(List<RestorableRange> ranges, List<String> problems) {
        /** Returns whether the only problem is that nothing can be restored. */
        public boolean isEmpty() {
            return ranges.isEmpty() && problems.size() == 1;
        }
    }

    private interface Read {
        void run() throws IOException;
    }

    private Verification(ArchivedHistory history) {
        this.history = history;
    }

    /** Reads all objects. Throws only if the store fails. */
    public static Report of(ArchivedHistory history) throws IOException {
        return new Verification(history).report();
    }

    /**
     * Returns whether a history stopped before it had archived a state, and another one of its group went on. Nothing can
     * repair such a history, and no restore needs it.
     */
    public static boolean wasAbandoned(ArchivedHistory history, List<ArchivedHistory> all) throws IOException {
        Optional<Long> began = history.registration().map(Registration::beganMillis);
        if (began.isEmpty() || !history.snapshots().isEmpty()) {
            return false;
        }
        LogPoint last = history.lastActivity();
        long ended = Math.max(began.get(), last.timeMillis());
        boolean isOutlived = false;
        for (ArchivedHistory other : all) {
            isOutlived |= other.lastActivity().timeMillis() > ended;
        }
        // The first history needs no snapshot, so a log without a beginning is damage there.
        return isOutlived
                && ended - began.get() < FIRST_UPLOAD_MILLIS_MAX
                && (last.index() == 0 || history.identity().historyId() != 0);
    }

    private Report report() throws IOException {
        damageOf(() -> history.registry.get(history.name, Registration::read)).ifPresent(this::note);
        damageOf(() -> history.folder.find(ArchivedHistory.HEARTBEAT, ByteBuffer::getLong))
                .ifPresent(this::note);
        damageOf(() -> history.folder.find(ArchivedHistory.ENDED, ByteBuffer::remaining))
                .ifPresent(this::note);
        for (Matcher time : history.times.list(SnapshotTime.NAME, "").all()) {
            damageOf(() -> history.times.find(time.group(), ByteBuffer::remaining))
                    .ifPresent(this::note);
        }
        long end = Math.max(history.heartbeat().index(), history.end().index());
        List<LogPoint> starts = new ArrayList<>(List.of(LogPoint.ZERO));
        for (Manifest manifest : Manifest.list(history)) {
            if (isIntact(manifest)) {
                starts.add(manifest.point());
            }
        }
        NavigableMap<Long, LogPoint> runs =
                intactRuns(Math.max(end, starts.getLast().index()));
        List<RestorableRange> ranges = new ArrayList<>();
        long reached = 0;
        for (LogPoint start : starts) {
            Map.Entry<Long, LogPoint> run = runs.floorEntry(start.index() + 1);
            LogPoint last = run == null ? start : start.max(run.getValue());
            if (last.index() > reached) {
                ranges.add(new RestorableRange(start, last));
                reached = last.index();
            }
        }
        // What has expired during the check leaves no gap.
        long kept = Math.min(firstStart(), reached);
        ranges.removeIf(range -> range.last().index() < kept);
        List<String> problems = new ArrayList<>(damage);
        if (ranges.isEmpty()) {
            problems.add("nothing can be restored");
        } else if (reached < end) {
            problems.add("the history goes on to entry " + end + ", but the last moment that can be restored is "
                    + ranges.getLast().last());
        }
        return new Report(ranges, problems);
    }

    /** Returns the index before which no restore can begin. */
    private long firstStart() throws IOException {
        List<Manifest> manifests = Manifest.list(history);
        return manifests.isEmpty() || history.log.beginsWithin(Long.MAX_VALUE)
                ? 0
                : manifests.getFirst().index();
    }

    /** Returns the ends of the unbroken runs of entries, by their first index. */
    private NavigableMap<Long, LogPoint> intactRuns(long end) throws IOException {
        NavigableMap<Long, LogPoint> runs = new TreeMap<>();
        Folder.Listing listing = history.log.segmentsAfter(firstStart());
        for (Segment segment = Segment.next(listing);
                segment != null && segment.first() <= end;
                segment = Segment.next(listing)) {
            listing.expectRest();
            if (isIntact(segment)) {
                long first = segment.first();
                while (!runs.isEmpty() && runs.lastEntry().getValue().index() + 1 >= first) {
                    first = Math.min(first, runs.pollLastEntry().getKey());
                }
                runs.put(first, segment.last());
            }
        }
        return runs;
    }

    private boolean isIntact(Segment segment) throws IOException {
        Optional<String> found = damageOf(() -> segment.read(history.log.folder));
        noteUnlessExpired(found.stream().toList(), history.log.folder, segment.name());
        return found.isEmpty();
    }

    private boolean isIntact(Manifest manifest) throws IOException {
        List<StoredPart> parts = new ArrayList<>();
        List<String> found = new ArrayList<>();
        damageOf(() -> parts.addAll(manifest.parts())).ifPresent(found::add);
        for (StoredPart part : parts) {
            if (!damageOfParts.containsKey(part)) {
                damageOfParts.put(
                        part,
                        damageOf(() -> new ChunkStream(history.chunks, List.of(part))
                                .transferTo(OutputStream.nullOutputStream())));
            }
            damageOfParts.get(part).ifPresent(found::add);
        }
        noteUnlessExpired(found, history.manifests, manifest.name());
        return found.isEmpty();
    }

    /** The retention of a running group may have deleted the object since it was listed. */
    private void noteUnlessExpired(List<String> found, Folder folder, String name) throws IOException {
        if (!found.isEmpty() && folder.store().get(folder.prefix() + name).isPresent()) {
            found.forEach(this::note);
        }
    }

    private void note(String problem) {
        if (damage.size() < PROBLEMS_MAX) {
            damage.add(problem);
        }
    }

    private static Optional<String> damageOf(Read read) throws IOException {
        try {
            read.run();
            return Optional.empty();
        } catch (ArchiveDamageException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
