// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.runtime.proto.Continuation;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads one history of an archive, even while it is written. It needs no other history. Not thread-safe. */
public final class ArchivedHistory implements RecordedHistory {
    static final String HEARTBEAT = "heartbeat";
    static final String ENDED = "ended";

    final String name;
    final Folder registry;
    final Folder folder;
    final Folder manifests;
    final Folder times;
    final Folder chunks;
    final ArchivedLog log;
    private final String group;
    private final GroupIdentity identity;

    ArchivedHistory(Folder registry, String group, GroupIdentity identity) {
        this.registry = registry;
        this.group = group;
        this.identity = identity;
        name = Registration.escape(group) + "_" + identity;
        folder = new Folder(registry.store(), name + "/");
        manifests = folder.child("snapshots");
        times = folder.child("taken");
        chunks = folder.child("chunks");
        log = new ArchivedLog(folder.child("log"));
    }

    @Override
    public String group() {
        return group;
    }

    public GroupIdentity identity() {
        return identity;
    }

    @Override
    public List<Snapshot> snapshots() throws IOException {
        return List.copyOf(Manifest.list(this));
    }

    @Override
    public List<Entry> entriesAfter(long index) throws IOException {
        List<Entry> entries = log.entriesAfter(index);
        if (entries.isEmpty()
                && Math.max(heartbeat().index(), endFrom(new LogPoint(index, 0)).index()) > index) {
            // The entry may have arrived in the meantime.
            entries = log.entriesAfter(index);
            if (entries.isEmpty()) {
                throw new ArchiveDamageException("the archive lacks the log after entry " + index);
            }
        }
        return entries;
    }

    /** Returns the last entry in a segment or a snapshot, or {@link LogPoint#ZERO}. A gap may precede it. */
    public LogPoint end() throws IOException {
        return endFrom(LogPoint.ZERO);
    }

    /** Returns the time up to which the group is known to have had no entry after {@link #end}. */
    public long completeUntilMillis() throws IOException {
        LogPoint heartbeat = heartbeat();
        LogPoint end = end();
        return Math.max(end.timeMillis(), heartbeat.index() == end.index() ? heartbeat.timeMillis() : 0);
    }

    /**
     * Returns the last entry that the state of this moment contains. Reads only the log next to it, so a restore may still
     * meet damage.
     *
     * @throws IOException if the moment is before the beginning, in a gap or after the end. It names the nearest moment
     */
    public LogPoint locate(Moment moment) throws IOException {
        // First, so that a heartbeat does not vouch for entries that arrive during the search.
        LogPoint heartbeat = heartbeat();
        LogPoint snapshot = lastSnapshot(moment);
        if (snapshot.index() == 0 && !log.beginsWithin(Long.MAX_VALUE)) {
            throw unreachable(moment, snapshot, "the archive begins later");
        }
        LogPoint point = log.lastEnd(snapshot, moment);
        try {
            while (point.index() < moment.index()) {
                List<Entry> entries = entriesAfter(point.index());
                if (entries.isEmpty()) {
                    if (point.index() > 0
                            && !moment.isIndex()
                            && (!moment.isTime()
                                    || (heartbeat.index() == point.index()
                                            && moment.timeMillis() <= heartbeat.timeMillis()))) {
                        return point;
                    }
                    throw new ArchiveDamageException("the archive ends earlier");
                } else if (moment.equals(Moment.LATEST) && point.index() > 0) {
                    // Do not chase a running group.
                    return point;
                }
                for (Entry entry : entries) {
                    LogPoint next = point.next(entry);
                    if (!moment.includes(next)) {
                        return point;
                    }
                    point = next;
                }
            }
        } catch (ArchiveDamageException e) {
            if (point.index() == 0 || point.timeMillis() != moment.timeMillis()) {
                throw unreachable(moment, point, String.valueOf(e.getMessage()));
            }
        }
        return point;
    }

    private IOException unreachable(Moment moment, LogPoint reached, String cause) throws IOException {
        Optional<LogPoint> last = lastListed(reached);
        List<Manifest> snapshots = Manifest.list(this);
        String earlier = identity.historyId() == 0
                ? ""
                : ". To go further back, use --history; verify-backup lists earlier histories";
        String advice;
        if (last.isPresent()) {
            advice = cause + "; the last moment that can be restored is " + last.get();
        } else if (snapshots.isEmpty()) {
            advice = "the archive has neither a snapshot nor the beginning of the log" + earlier;
        } else {
            advice = "the first moment that can be restored is "
                    + snapshots.getFirst().point()
                    + earlier;
        }
        return new IOException(this + " cannot be restored to " + moment + ": " + advice);
    }

    /**
     * Returns the last point up to this one that a snapshot or entry 1 leads to without a gap. Lists the log since that
     * snapshot, but reads no object.
     */
    public Optional<LogPoint> lastListed(LogPoint limit) throws IOException {
        LogPoint point = lastSnapshot(Moment.ofIndex(limit.index()));
        Folder.Listing listing = log.segmentsAfter(point.index());
        for (Segment segment = Segment.next(listing);
                segment != null
                        && point.index() < limit.index()
                        && Segment.isSameFolder(point.index() + 1, segment.first());
                segment = Segment.next(listing)) {
            point = segment.first() <= point.index() + 1 ? segment.last() : point;
        }
        return Optional.of(point.index() < limit.index() ? point : limit).filter(last -> last.index() > 0);
    }

    /** Begins at a snapshot, because some servers end a listing early among the emptied folders of the expired log. */
    private LogPoint endFrom(LogPoint from) throws IOException {
        return log.lastEnd(from.max(lastSnapshot(Moment.LATEST)), Moment.LATEST);
    }

    private LogPoint lastSnapshot(Moment moment) throws IOException {
        return Manifest.list(this).stream()
                .map(Manifest::point)
                .filter(moment::includes)
                .reduce(LogPoint.ZERO, LogPoint::max);
    }

    /** Returns the last entry, with the last time at which any member has written. */
    LogPoint lastActivity() throws IOException {
        return withHeartbeat(end());
    }

    /** Continues from an earlier result of {@link #lastActivity}, which saves requests. */
    LogPoint lastActivitySince(LogPoint before) throws IOException {
        return withHeartbeat(log.lastEnd(before, Moment.LATEST));
    }

    private LogPoint withHeartbeat(LogPoint end) throws IOException {
        return new LogPoint(end.index(), Math.max(end.timeMillis(), heartbeat().timeMillis()));
    }

    LogPoint heartbeat() throws IOException {
        return ifIntact(folder, HEARTBEAT, in -> new LogPoint(in.getLong(), in.getLong()))
                .orElse(LogPoint.ZERO);
    }

    Optional<Registration> registration() throws IOException {
        return ifIntact(registry, name, Registration::read);
    }

    /** Returns the take-over that has ended this history, if the archive knows of one. */
    public Optional<Continuation> endedBy() throws IOException {
        return ifIntact(folder, ENDED, Continuation::parseFrom);
    }

    /** Records that a take-over has ended this history, unless an earlier one is recorded. */
    public void endBy(Continuation takeOver) throws IOException {
        if (endedBy().isEmpty()) {
            folder.put(ENDED, takeOver::writeTo);
        }
    }

    /** Damage to an object without data must not prevent a restore. {@link Verification} reports it. */
    private static <T> Optional<T> ifIntact(Folder folder, String name, Folder.Decoder<T> decoder) throws IOException {
        try {
            return folder.find(name, decoder);
        } catch (ArchiveDamageException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "history " + identity + " of group " + ForeignText.quoted(group);
    }
}
