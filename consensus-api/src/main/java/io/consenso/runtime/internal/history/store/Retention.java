// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** One pass that deletes expired objects. It may stop anywhere, and may run on several leaders at once. */
final class Retention {
    private final long retentionMillis;
    private int deletionsLeft;

    Retention(long retentionMillis, int countMax) {
        this.retentionMillis = retentionMillis;
        deletionsLeft = countMax;
    }

    boolean expire(Archive archive, ArchivedHistory own, long nowMillis) throws IOException {
        Manifest base = base(own, nowMillis);
        if (base == null) {
            return true;
        }
        deleteBefore(base);
        for (ArchivedHistory other : archive.histories(own.group())) {
            if (deletionsLeft > 0 && !other.identity().equals(own.identity())) {
                shrink(other, base.timeMillis());
            }
        }
        return deletionsLeft > 0;
    }

    /**
     * Returns the newest snapshot that is older than the retention. The longest interval between snapshots does not count
     * towards its age, because the clock may have jumped in it. It must also have been taken before the retention,
     * because a restore to an earlier time needs an earlier snapshot.
     */
    private @Nullable Manifest base(ArchivedHistory history, long wallMillis) throws IOException {
        List<Manifest> manifests = Manifest.list(history);
        Map<String, SnapshotTime> times = SnapshotTime.list(history);
        long nowMillis = Math.min(wallMillis, history.end().timeMillis());
        long later = nowMillis;
        long longest = 0;
        for (int i = manifests.size() - 1; i >= 0; i--) {
            long time = Math.min(later, manifests.get(i).timeMillis());
            longest = Math.max(longest, later - time);
            SnapshotTime taken = times.get(manifests.get(i).name());
            if (nowMillis - time - longest >= Math.max(1, retentionMillis)
                    && (taken == null || wallMillis - taken.takenMillis() >= retentionMillis)
                    && canReplaceEarlier(manifests.get(i), manifests.getFirst())) {
                return manifests.get(i);
            }
            later = time;
        }
        return null;
    }

    /** Another history keeps its own retention and its last state, because this one may be a test or an accident. */
    private void shrink(ArchivedHistory other, long expiredMillis) throws IOException {
        List<Manifest> manifests = Manifest.list(other);
        Optional<Registration> registration = other.registration();
        if (!manifests.isEmpty() && registration.isPresent()) {
            long longerMillis = Math.max(0, registration.get().retentionMillis() - retentionMillis);
            long activeMillis = Math.max(
                    other.lastActivity().timeMillis(), registration.get().beganMillis());
            Manifest last = manifests.getLast();
            if (activeMillis < expiredMillis - longerMillis && canReplaceEarlier(last, manifests.getFirst())) {
                deleteBefore(last);
            }
        }
    }

    /**
     * Reads the parts of a snapshot that an earlier restore would not need, so each is read once in its life. Throws if one
     * is damaged, because uploads reuse it until an operator deletes it.
     */
    private static boolean canReplaceEarlier(Manifest base, Manifest oldest) throws IOException {
        long start = base.history().log.beginsWithin(base.index()) ? 0 : oldest.index();
        if (start == base.index()) {
            return true;
        } else if (!base.isComplete()) {
            return false;
        }
        List<StoredPart> added =
                base.parts().stream().filter(part -> part.uploadIndex() > start).toList();
        new ChunkStream(base.history().chunks, added).transferTo(OutputStream.nullOutputStream());
        return true;
    }

    private void deleteBefore(Manifest base) throws IOException {
        ArchivedHistory history = base.history();
        for (Manifest manifest : Manifest.list(history)) {
            if (manifest.index() < base.index() && deletionsLeft > 0) {
                delete(history.manifests, manifest.name());
            }
        }
        for (Matcher time : history.times.list(SnapshotTime.NAME, "").all()) {
            if (Long.parseLong(time.group(2)) < base.index() && deletionsLeft > 0) {
                delete(history.times, time.group());
            }
        }
        Folder.Listing segments = history.log.segmentsAfter(0);
        for (Segment segment = Segment.next(segments);
                segment != null && segment.last().index() <= base.index() && deletionsLeft > 0;
                segment = Segment.next(segments)) {
            delete(history.log.folder, segment.name());
        }
        if (deletionsLeft > 0) {
            deleteChunksBefore(history, base.index());
        }
    }

    /** Lists the manifests again, after the deletions; see {@link SnapshotUpload}. Later chunks may await their manifest. */
    private void deleteChunksBefore(ArchivedHistory history, long index) throws IOException {
        Set<String> used = new HashSet<>();
        for (Manifest manifest : Manifest.list(history)) {
            try {
                manifest.parts().stream()
                        .filter(part -> part.uploadIndex() < index)
                        .forEach(part -> used.add(part.name()));
            } catch (ArchiveDamageException _) {
                // Any chunk may belong to it, so all stay until it has expired.
                return;
            }
        }
        Folder.Listing chunks = history.chunks.list(StoredPart.CHUNK, "");
        for (Matcher chunk = chunks.next();
                chunk != null && Long.parseLong(chunk.group(2)) < index && deletionsLeft > 0;
                chunk = chunks.next()) {
            if (!used.contains(chunk.group(1))) {
                delete(history.chunks, chunk.group());
            }
        }
    }

    private void delete(Folder folder, String name) throws IOException {
        folder.delete(name);
        deletionsLeft--;
    }
}
