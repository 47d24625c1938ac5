// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which history a user means. It asks rather than guesses, because the newest may be a test or an accident. */
final class HistoryChoice {
    /** Partitions whose histories begin within this time were started together. */
    private static final long START_MILLIS_MAX = 600_000;

    static final long CLOCK_ERROR_MILLIS_MAX = 60_000;

    private HistoryChoice() {}

    /**
     * When a history was written. If its registration is damaged, it may have begun at any time. What it wrote after a
     * take-over does not count.
     */
    private record Span(ArchivedHistory history, long began, long ended, long retention, long lastIndex) {
        static Span of(ArchivedHistory history) throws IOException {
            Registration known = history.registration().orElse(new Registration(history.group(), 0, Long.MAX_VALUE));
            LogPoint last = history.lastActivity();
            long validUntil =
                    history.endedBy().map(made -> made.getTimeMillis() - 1).orElse(Long.MAX_VALUE);
            return new Span(
                    history,
                    known.beganMillis(),
                    Math.max(known.beganMillis(), Math.min(last.timeMillis(), validUntil)),
                    known.retentionMillis(),
                    last.index());
        }

        /** Neither a jump of the log time nor a time in the future counts, because a wrong clock causes both. */
        boolean hasOutlived(Span other) throws IOException {
            long since = ended - retention;
            return !endsInFuture() && began < other.began && other.ended < since && firstTimeAfter(other.began) < since;
        }

        boolean endsInFuture() {
            return ended > Moment.nowMillis() + CLOCK_ERROR_MILLIS_MAX;
        }

        private long firstTimeAfter(long millis) throws IOException {
            LogPoint point = LogPoint.ZERO;
            long first = ended;
            for (Manifest snapshot : Manifest.list(history)) {
                if (snapshot.timeMillis() <= millis) {
                    point = snapshot.point();
                } else {
                    first = Math.min(first, snapshot.timeMillis());
                }
            }
            point = history.log.lastEnd(point, Moment.ofTime(millis));
            try {
                for (Entry entry : history.entriesAfter(point.index())) {
                    point = point.timeMillis() > millis ? point : point.next(entry);
                }
            } catch (ArchiveDamageException _) {
                return first;
            }
            return point.timeMillis() > millis ? point.timeMillis() : first;
        }

        @Override
        public String toString() {
            return history.identity() + " (" + (began == 0 ? "" : "from " + Moment.format(began) + " ") + "until "
                    + Moment.format(ended) + ", entry " + lastIndex + ")";
        }
    }

    static ArchivedHistory choose(
            Archive archive,
            List<ArchivedHistory> histories,
            Optional<String> choice,
            Moment moment,
            List<String> partitions)
            throws IOException {
        boolean isById = choice.isPresent() && !choice.get().contains(":");
        List<ArchivedHistory> named = histories.stream()
                .filter(history -> !isById || isNamed(history.identity(), choice.orElseThrow()))
                .toList();
        if (named.size() == 1) {
            return named.getFirst();
        }
        List<Span> spans = spansOf(histories);
        if (!isById) {
            Optional<ArchivedHistory> current = choice.isPresent()
                    ? runningAt(spans, Moment.parse(choice.get()).timeMillis())
                    : at(spans, moment.timeMillis());
            if (current.isPresent()) {
                return current.get();
            }
        }
        throw new IOException("group " + ForeignText.quoted(histories.getFirst().group())
                + (named.isEmpty()
                        ? " has no history " + ForeignText.quoted(choice.orElseThrow())
                        : " has several histories")
                + " in the archive; choose one "
                + (partitions.size() > 1
                        ? "for all partitions: " + adviceFor(archive, partitions, spans)
                        : "with --history: "
                                + spans.stream().map(Span::toString).collect(Collectors.joining(", "))));
    }

    private static List<Span> spansOf(List<ArchivedHistory> histories) throws IOException {
        List<Span> spans = new ArrayList<>();
        for (ArchivedHistory history : histories) {
            spans.add(Span.of(history));
        }
        spans.sort(Comparator.comparingLong(Span::began));
        return spans;
    }

    /** Returns an option for each history of one partition, which selects the histories of all that ran beside it. */
    private static String adviceFor(Archive archive, List<String> partitions, List<Span> own) throws IOException {
        List<List<Span>> all = new ArrayList<>();
        for (String partition : partitions) {
            all.add(spansOf(archive.histories(partition)));
        }
        all.removeIf(List::isEmpty);
        List<String> options = new ArrayList<>();
        for (int i = 0; i < own.size(); i++) {
            long next = i + 1 < own.size() ? own.get(i + 1).began() : Long.MAX_VALUE;
            long limit = next - Math.min(START_MILLIS_MAX, (next - own.get(i).began()) / 2);
            options.add("--history " + valueFor(all, limit) + " for " + own.get(i));
        }
        return String.join(", or ", options);
    }

    /** Names the last history of each partition that began up to the limit: by one time if that works, or else by their ids. */
    private static String valueFor(List<List<Span>> all, long limitMillis) throws IOException {
        List<Span> wanted = all.stream()
                .map(spans -> spans.stream()
                        .reduce(spans.getFirst(), (last, span) -> span.began() <= limitMillis ? span : last))
                .toList();
        long time = wanted.stream().mapToLong(Span::began).max().orElseThrow();
        for (int i = 0; i < all.size(); i++) {
            if (!runningAt(all.get(i), time).equals(Optional.of(wanted.get(i).history()))) {
                return wanted.stream()
                        .map(span -> span.history().identity().toString())
                        .collect(Collectors.joining(","));
            }
        }
        return Moment.format(time);
    }

    /** A history that ends in the future had a wrong clock, so it may have stopped before a later one began. */
    private static Optional<ArchivedHistory> runningAt(List<Span> spans, long timeMillis) throws IOException {
        List<Span> begun =
                spans.stream().filter(span -> span.began() <= timeMillis).toList();
        List<Span> running =
                begun.stream().filter(span -> timeMillis <= span.ended()).toList();
        boolean isCertain = running.size() == 1
                && (running.contains(begun.getLast()) || !running.getFirst().endsInFuture());
        return isCertain ? Optional.of(running.getFirst().history()) : at(spans, timeMillis);
    }

    private static boolean isNamed(GroupIdentity identity, String ids) {
        return Stream.of(ids.split(",", -1))
                .map(String::strip)
                .anyMatch(id -> id.equalsIgnoreCase(identity.toString())
                        || id.equalsIgnoreCase(Long.toHexString(identity.historyId())));
    }

    /** Returns the history that began last, if it continues the original group, and the others had ended by then. */
    private static Optional<ArchivedHistory> at(List<Span> spans, long timeMillis) throws IOException {
        Span first = spans.getFirst();
        List<Span> begun = new ArrayList<>();
        for (Span span : spans) {
            boolean counts = span.began() <= Math.max(timeMillis, first.began());
            for (Span other : spans) {
                counts = counts && !other.hasOutlived(span);
            }
            if (counts) {
                begun.add(span);
            }
        }
        Span last = begun.getLast();
        boolean isSuccessor = first.began() != 0
                // The original history follows another one only by a wrong clock.
                && (last.equals(first) || last.history().identity().historyId() != 0)
                && last.history().identity().groupId()
                        == first.history().identity().groupId()
                && begun.stream().allMatch(span -> span.equals(last) || span.ended() < last.began());
        return isSuccessor ? Optional.of(last.history()) : Optional.empty();
    }
}
