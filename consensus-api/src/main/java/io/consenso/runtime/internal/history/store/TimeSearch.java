// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.ForeignText;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * Finds the last entry of a time among those with the same log time. Versions, migrations and changes of consumers keep the
 * log time of the last command, even if they come hours later. If the time of such an entry is unknown, it counts only once a
 * later entry or a heartbeat proves that it was early enough.
 */
final class TimeSearch {
    private static final Logger LOG = ForeignText.logger(TimeSearch.class);

    private final ArchivedHistory history;
    private final Moment moment;
    private final List<LogPoint> snapshots;
    /** The last entry whose log time the moment includes. */
    private final LogPoint limit;

    private LogPoint read;
    private LogPoint included;
    private boolean hasPassed;

    /** Whether the result rests on a snapshot that may have been taken after the moment. */
    private boolean isUnproven;

    private TimeSearch(ArchivedHistory history, Moment moment, LogPoint limit) throws IOException {
        this.history = history;
        this.moment = moment;
        this.limit = limit;
        snapshots = Manifest.list(history).stream()
                .map(Manifest::point)
                .filter(point -> point.index() <= limit.index())
                .toList();
        Moment earlier = new Moment(limit.index(), limit.timeMillis() - 1);
        read = history.log.lastEnd(
                snapshots.stream().filter(earlier::includes).reduce(LogPoint.ZERO, LogPoint::max), earlier);
        included = read;
    }

    static LogPoint lastEntry(ArchivedHistory history, Moment moment) throws IOException {
        LogPoint limit;
        try {
            limit = history.locate(moment);
        } catch (IOException e) {
            return beforeLastChange(history, moment).orElseThrow(() -> e);
        }
        LogPoint heartbeat = history.heartbeat();
        return heartbeat.index() == limit.index() && moment.includes(heartbeat)
                ? limit
                : new TimeSearch(history, moment, limit).runAndWarn();
    }

    /** A group that stops during a migration leaves no heartbeat, but the migration shows that no command is missing. */
    static Optional<LogPoint> beforeLastChange(ArchivedHistory history, Moment moment) throws IOException {
        LogPoint end = history.end();
        if (!moment.includes(end)) {
            return Optional.empty();
        }
        TimeSearch search = new TimeSearch(history, moment, end);
        return Optional.of(search.runAndWarn()).filter(_ -> search.hasPassed);
    }

    /** Returns whether a snapshot is known to have a change after the moment, and the archive has an earlier state. */
    static boolean isTooLate(ArchivedHistory history, Moment moment, LogPoint snapshot) throws IOException {
        TimeSearch search = new TimeSearch(history, moment, snapshot);
        return search.run().index() < snapshot.index() && search.hasPassed;
    }

    private LogPoint runAndWarn() throws IOException {
        LogPoint found = run();
        if (isUnproven) {
            LOG.warn(
                    "{} lacks the log before {}, which has no command after {}, but may have a later version",
                    history,
                    found,
                    moment);
        }
        return found;
    }

    private LogPoint run() throws IOException {
        while (!isDone()) {
            List<Entry> entries = readable();
            if (entries.isEmpty()) {
                Optional<LogPoint> snapshot = snapshotAfter(read);
                advance(snapshot.orElse(limit), false);
                isUnproven |= snapshot.equals(Optional.of(included));
            }
            for (int i = 0; i < entries.size() && !isDone(); i++) {
                OptionalLong appended = read.appendedMillis(entries.get(i));
                boolean isLater = appended.orElse(0) > moment.timeMillis();
                hasPassed = isLater && read.timeMillis() == limit.timeMillis();
                boolean isEarlyEnough = appended.orElse(0) > 0 && !isLater;
                isUnproven &= !isEarlyEnough;
                advance(read.next(entries.get(i)), appended.isEmpty() ? included.equals(read) : isEarlyEnough);
            }
        }
        Optional<LogPoint> later = snapshotAfter(included);
        if (later.isPresent() && !history.lastListed(included).equals(Optional.of(included))) {
            isUnproven = true;
            return later.get();
        }
        return included;
    }

    private boolean isDone() {
        return hasPassed || read.index() >= limit.index();
    }

    private void advance(LogPoint next, boolean isEarlyEnough) {
        if (isEarlyEnough || next.timeMillis() > read.timeMillis()) {
            included = next;
        }
        read = next;
    }

    /** Returns nothing in a gap that a snapshot ends. */
    private List<Entry> readable() throws IOException {
        try {
            return history.entriesAfter(read.index());
        } catch (ArchiveDamageException _) {
            if (snapshotAfter(read).isEmpty()) {
                // The restore needs this entry too, and will name the last moment that works.
                included = limit;
            }
            return List.of();
        }
    }

    private Optional<LogPoint> snapshotAfter(LogPoint point) {
        return snapshots.stream().filter(each -> each.index() > point.index()).findFirst();
    }
}
