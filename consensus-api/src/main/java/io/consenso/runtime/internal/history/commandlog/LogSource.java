// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchiveDamageException;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LogGap;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogPage;
import io.consenso.runtime.proto.SessionCheckpoint;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The log of a running group, of a stopped node or in an archive. Not thread-safe. */
public abstract class LogSource {
    LogSource() {}

    /** Reads a running group with {@code Admin.inspect}. The function waits for the answer. */
    public static LogSource remote(BiFunction<String, Bytes, Bytes> inspect) {
        return new Remote(inspect);
    }

    public static LogSource stored(StoredHistory history) {
        return new Stored(history);
    }

    /** Reads the history that {@link Archive} chooses. A segment that is longer than a page is fetched several times. */
    public static LogSource archived(
            Archive archive, String group, Optional<String> choice, Moment until, long pageBytesMax)
            throws IOException {
        return new Archived(archive, archive.history(group, choice, until), choice.isPresent(), pageBytesMax);
    }

    /** Returns an index after which the log has no entry at present. */
    abstract long end(LogNotices notices) throws IOException;

    /** Returns the snapshots, the oldest first. Only their headers are needed. */
    abstract List<RecordedHistory.Snapshot> snapshots() throws IOException;

    /** Returns some entries after this index, or none at the end. If the next ones are missing, the page begins later. */
    abstract LogPage pageAfter(long index, Consumer<String> onDamage) throws IOException;

    private static LogPage continuingAt(long index) {
        return LogPage.newBuilder().setFirstIndex(index).build();
    }

    private static final class Stored extends LogSource {
        private final StoredHistory history;

        Stored(StoredHistory history) {
            this.history = history;
        }

        @Override
        long end(LogNotices notices) {
            return history.lastIndex();
        }

        @Override
        List<RecordedHistory.Snapshot> snapshots() throws IOException {
            return history.snapshots();
        }

        @Override
        LogPage pageAfter(long index, Consumer<String> onDamage) throws IOException {
            return index + 1 < history.firstIndex()
                    ? continuingAt(history.firstIndex())
                    : LogPages.of(history.entriesAfter(index), Long.MAX_VALUE).build();
        }
    }

    private static final class Archived extends LogSource {
        private static final String UNLISTED = "the store lists neither a snapshot nor the log of this history; "
                + "either they are missing, or the listing is incomplete";

        private final Archive archive;
        private final ArchivedHistory history;
        private final boolean isNamed;
        private final long pageBytesMax;
        private @Nullable List<GroupIdentity> others;
        private boolean wasEmpty;

        Archived(Archive archive, ArchivedHistory history, boolean isNamed, long pageBytesMax) {
            this.archive = archive;
            this.history = history;
            this.isNamed = isNamed;
            this.pageBytesMax = pageBytesMax;
        }

        @Override
        long end(LogNotices notices) throws IOException {
            if (!isNamed) {
                List<GroupIdentity> found = archive.histories(history.group()).stream()
                        .map(ArchivedHistory::identity)
                        .filter(other -> !other.equals(history.identity()))
                        .toList();
                if (others != null && !others.containsAll(found)) {
                    throw new IOException(history.group() + " has a new history; run the command again");
                } else if (others == null && !found.isEmpty()) {
                    notices.note("this is history " + history.identity() + "; --history selects another: " + found);
                }
                others = found;
            }
            long end = LogGap.expectedEnd(history);
            if (end == 0 && !wasEmpty) {
                notices.incomplete(UNLISTED);
            }
            wasEmpty = end == 0;
            return end;
        }

        @Override
        List<RecordedHistory.Snapshot> snapshots() throws IOException {
            return history.snapshots();
        }

        @Override
        LogPage pageAfter(long index, Consumer<String> onDamage) throws IOException {
            try {
                return LogPages.of(history.entriesAfter(index), pageBytesMax).build();
            } catch (ArchiveDamageException e) {
                LogGap gap = LogGap.after(history, index).orElseThrow(() -> e);
                if (gap.isDamage()) {
                    onDamage.accept(ForeignText.reason(e));
                } else if (index == 0) {
                    return continuingAt(lastExpired(gap, onDamage) + 1);
                }
                return continuingAt(gap.lastIndex() + 1);
            }
        }

        /** Some servers cut a listing short among deleted objects. No entry after the oldest snapshot has expired. */
        private long lastExpired(LogGap gap, Consumer<String> onDamage) throws IOException {
            List<RecordedHistory.Snapshot> snapshots = history.snapshots();
            if (!snapshots.isEmpty()) {
                return Math.min(gap.lastIndex(), snapshots.getFirst().index());
            } else if (gap.lastIndex() >= LogGap.expectedEnd(history)) {
                onDamage.accept(UNLISTED);
            }
            return gap.lastIndex();
        }
    }

    private static final class Remote extends LogSource {
        private final BiFunction<String, Bytes, Bytes> inspect;
        private boolean hadLeader = true;

        Remote(BiFunction<String, Bytes, Bytes> inspect) {
            this.inspect = inspect;
        }

        @Override
        long end(LogNotices notices) throws IOException {
            LogPage page = ask(Long.MAX_VALUE);
            if (hadLeader && !page.getKnowsLeader()) {
                notices.incomplete("no leader is known, so the log may go on after entry " + page.getCommitIndex());
            }
            hadLeader = page.getKnowsLeader();
            return page.getCommitIndex();
        }

        @Override
        List<RecordedHistory.Snapshot> snapshots() throws IOException {
            SessionCheckpoint newest = SessionCheckpoint.parseFrom(
                    inspect.apply(LogServer.SESSIONS, Bytes.EMPTY).asByteBuffer());
            return newest.hasHeader() ? List.of(new Header(newest.getIndex(), newest.getHeader())) : List.of();
        }

        @Override
        LogPage pageAfter(long index, Consumer<String> onDamage) throws IOException {
            LogPage page = ask(index);
            if (page.getCommitIndex() <= index) {
                throw new ConsensusException.NotLeader(
                        "the member that answers now has not reached entry " + (index + 1), Optional.empty());
            }
            return page;
        }

        private LogPage ask(long index) throws IOException {
            return LogPage.parseFrom(
                    inspect.apply(LogServer.ENTRIES, Bytes.ofLong(index)).asByteBuffer());
        }
    }

    private record Header(long index, SnapshotHeader header) implements RecordedHistory.Snapshot {
        @Override
        public long timeMillis() {
            return header.getTimeMillis();
        }

        @Override
        public InputStream open() {
            return new ByteArrayInputStream(Headers.encode(header).toArray());
        }
    }
}
