// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.Version;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.LogPage;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.SessionCheckpoint;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Returns the applied commands of one group in order, each once. It holds one page of entries. After a failure of the source,
 * the next call continues at the same place. Not thread-safe.
 */
public final class CommandReader {
    private final LogSource source;
    private final Moment until;
    private final LogNotices notices;
    private final Queue<ByteString> entries = new ArrayDeque<>();
    private final Queue<LoggedCommand> commands = new ArrayDeque<>();
    private Moment since;
    private boolean includesAll;
    private Version version = Version.FIRST;

    /** The last entry that was read, or -1 until the beginning is chosen. */
    private long index = -1;

    private long timeMillis;
    private long end;

    /** Null at the beginning, and after a gap. */
    private @Nullable Deduplicator sessions;

    /** The snapshot from which the sessions are known again. */
    private @Nullable SessionCheckpoint ahead;

    /** Selects the commands between two moments, including both. Call {@link #findEnd} first. */
    public CommandReader(LogSource source, Moment since, Moment until, LogNotices notices) {
        this.source = source;
        this.since = since;
        this.until = until;
        this.notices = notices;
    }

    /** Sets whether {@link #next} also returns the entries for timers, checks, versions and migrations. */
    public CommandReader includingAll(boolean all) {
        includesAll = all;
        return this;
    }

    /** Lets {@link #next} read up to the present end of the log. */
    public void findEnd() throws IOException {
        end = Math.min(source.end(notices), until.index());
        if (since.equals(Moment.LATEST)) {
            since = Moment.ofIndex(end + 1);
        } else if (index < 0 && since.isIndex() && since.index() > end) {
            notices.note(since + " is after the end of the log, which is entry " + end);
        }
        if (index < 0) {
            Optional<RecordedHistory.Snapshot> before = snapshotBefore();
            restore(
                    before.isPresent()
                            ? read(before.get())
                            : SessionCheckpoint.newBuilder()
                                    .setHeader(SnapshotHeader.newBuilder().setNextSession(1))
                                    .build());
        }
    }

    private Optional<RecordedHistory.Snapshot> snapshotBefore() throws IOException {
        List<RecordedHistory.Snapshot> early = source.snapshots().stream()
                .filter(snapshot -> isEarly(snapshot.index(), snapshot.timeMillis()))
                .toList();
        // Versions and migrations leave the log time as it is, so the last of these snapshots may contain wanted ones.
        return early.stream()
                .filter(snapshot -> !(includesAll && since.isTime())
                        || snapshot.timeMillis() < early.getLast().timeMillis())
                .reduce((_, newer) -> newer);
    }

    private boolean isEarly(long entry, long atMillis) {
        return entry < since.index() && atMillis < since.timeMillis();
    }

    /** Returns the next command, or null at the end. */
    public @Nullable LoggedCommand next() throws IOException {
        if (since.isIndex() && since.index() > end) {
            // The earlier entries only tell which of the wanted commands are repetitions.
            return null;
        }
        while (commands.isEmpty() && index < end && timeMillis <= until.timeMillis()) {
            if (ahead != null && ahead.getIndex() == index) {
                restore(ahead);
            } else if (entries.isEmpty()) {
                readPage();
            } else if (sessions == null) {
                sessions = infer();
            } else {
                apply(entries.remove(), sessions);
            }
        }
        return commands.poll();
    }

    private void restore(SessionCheckpoint snapshot) {
        sessions = new KnownSessions(snapshot.getHeader());
        index = snapshot.getIndex();
        version = snapshot.getHeader().hasVersion()
                ? EntryCodec.fromProto(snapshot.getHeader().getVersion())
                : Version.FIRST;
        timeMillis = snapshot.getHeader().getTimeMillis();
        ahead = null;
    }

    private void readPage() throws IOException {
        LogPage page = source.pageAfter(index, notices::incomplete);
        long first = page.getFirstIndex();
        if (first > index + 1) {
            if (index == 0 && since.isIndex() && since.index() > 1 && since.index() < first) {
                notices.incomplete(
                        "the log begins with entry " + first + ", so the commands from entry " + since.index()
                                + " on are missing up to there. Read them in the archive, or on a member with a longer log");
            } else if (index == 0) {
                notices.note("the log begins with entry " + first);
            } else if (!since.isIndex() || since.index() < first) {
                notices.incomplete("the entries " + (index + 1) + " to " + (first - 1) + " are missing");
            }
            index = first - 1;
            sessions = null;
            ahead = null;
        } else if (page.getPayloadsCount() == 0) {
            notices.incomplete("the log has a hole after entry " + index + ", so later entries are not shown");
            end = index;
        }
        entries.addAll(page.getPayloadsList());
    }

    /** Surveys the entries up to the next snapshot or gap. */
    private Deduplicator infer() throws IOException {
        Optional<RecordedHistory.Snapshot> next = source.snapshots().stream()
                .filter(snapshot -> snapshot.index() >= index)
                .findFirst();
        ahead = next.isPresent() ? read(next.get()) : null;
        InferredSessions inferred =
                new InferredSessions(ahead == null ? SnapshotHeader.getDefaultInstance() : ahead.getHeader());
        long last = ahead == null ? end : ahead.getIndex();
        Queue<ByteString> unread = new ArrayDeque<>(entries);
        for (long at = index + 1; at <= last; at++) {
            if (unread.isEmpty()) {
                // The second pass reports the damage.
                LogPage page = source.pageAfter(at - 1, _ -> {});
                if (page.getFirstIndex() != at || !unread.addAll(page.getPayloadsList())) {
                    break;
                }
            }
            ByteString payload = unread.remove();
            if (!payload.isEmpty()) {
                inferred.survey(at, decode(payload));
            }
        }
        return inferred;
    }

    private void apply(ByteString payload, Deduplicator deduplicator) throws IOException {
        index++;
        if (!payload.isEmpty()) {
            EntryCodec.Batch batch = decode(payload);
            timeMillis = batch.logMillisAfter(timeMillis);
            boolean isWanted = !isEarly(index, timeMillis) && timeMillis <= until.timeMillis();
            deduplicator.apply(index, timeMillis, batch, isWanted ? commands::add : _ -> {});
            if (includesAll && batch.blocks().isEmpty()) {
                describe(Headers.parse(Bytes.wrap(payload.toByteArray()), EntryHeader.parser())
                        .header());
            }
        }
    }

    private void describe(EntryHeader header) {
        if (header.hasMigration()) {
            MigrationPart part = header.getMigration();
            String rows = part.getBase() == index - 1
                    ? part.getRows() + " rows, " + part.getRowsLeft() + " left"
                    : "outdated part";
            add(
                    header,
                    "migration",
                    "to version " + part.getVersion() + ", " + (part.hasProblem() ? part.getProblem() : rows));
        } else if (header.hasVersion()) {
            Version logged = EntryCodec.fromProto(header.getVersion());
            if (logged.library() > version.library() || logged.application() > version.application()) {
                version = logged;
                add(header, "version", "application " + logged.application() + ", library " + logged.library());
            }
        } else if (header.getTimeMillis() > 0) {
            add(header, header.getCheck() ? "check" : "timers", "fires the timers that are due");
        }
    }

    private void add(EntryHeader header, String kind, String description) {
        long millis = Math.max(timeMillis, Math.max(header.getTimeMillis(), header.getAppendedMillis()));
        if (!isEarly(index, millis) && millis <= until.timeMillis()) {
            commands.add(LoggedCommand.ofGroup(index, millis, kind, description));
        }
    }

    private static EntryCodec.Batch decode(ByteString payload) throws IOException {
        EntryCodec.Batch batch = EntryCodec.decode(Bytes.wrap(payload.toByteArray()));
        requireKnown(batch.version().orElse(Version.FIRST).library());
        return batch;
    }

    private static SessionCheckpoint read(RecordedHistory.Snapshot snapshot) throws IOException {
        try (InputStream in = snapshot.open()) {
            SnapshotHeader header = SessionHeaders.read(in);
            requireKnown(header.getVersion().getLibrary());
            return SessionCheckpoint.newBuilder()
                    .setIndex(snapshot.index())
                    .setHeader(header)
                    .build();
        }
    }

    private static void requireKnown(int library) throws IOException {
        if (library > Format.NEWEST) {
            throw new IOException(
                    "the log has version " + library + " of the library; use a newer build of this command");
        }
    }
}
