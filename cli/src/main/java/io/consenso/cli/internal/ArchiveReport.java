// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LiveHistories;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.runtime.proto.Continuation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code verify-backup} finds in an archive. The components are the fields of its JSON.
 *
 * @param missing the partitions of which the archive has nothing, although it has others of their set
 */
public record ArchiveReport(List<History> histories, List<String> missing) {
    /**
     * The ids are named as in the output of {@code identity}.
     *
     * @param liveBeside the other histories of this name that are being written at the same time
     */
    public record History(
            String name,
            String group,
            String history,
            List<Range> ranges,
            @Nullable String completeUntil,
            List<String> problems,
            @Nullable TakeOver endedBy,
            List<String> liveBeside) {}

    /** The history that has ended another one, and the last entry with which it began. */
    public record TakeOver(String history, String time, long index) {
        static TakeOver of(Continuation made) {
            return new TakeOver(
                    Long.toHexString(made.getStorageId()), Moment.format(made.getTimeMillis()), made.getLastIndex());
        }
    }

    /** Moments that can be restored. */
    public record Range(Point first, Point last) {}

    /** The time is null before the first command. */
    public record Point(long index, @Nullable String time) {
        static Point of(LogPoint point) {
            return new Point(point.index(), format(point.timeMillis()));
        }

        String text() {
            return index == 0 ? "the beginning" : "entry " + index + (time == null ? "" : " (" + time + ")");
        }
    }

    /** Reads every object of every history. */
    public static ArchiveReport of(Archive archive, Consumer<String> progress) throws IOException {
        List<String> groups = archive.groups();
        List<History> histories = new ArrayList<>();
        for (String group : groups) {
            List<ArchivedHistory> all = archive.histories(group);
            for (ArchivedHistory history : all) {
                progress.accept("checking " + history);
                histories.add(check(history, all, liveBeside(history, new LiveHistories(archive))));
            }
        }
        histories.sort(
                Comparator.comparing(History::name).thenComparing(history -> String.valueOf(history.completeUntil())));
        return new ArchiveReport(
                histories,
                groups.stream()
                        .flatMap(group -> PartitionName.parse(group).stream())
                        .map(name -> new PartitionName(name.set(), 0, name.count()))
                        .distinct()
                        .flatMap(first -> IntStream.range(0, first.count())
                                .mapToObj(number -> new PartitionName(first.set(), number, first.count()).group()))
                        .filter(group -> !groups.contains(group))
                        .toList());
    }

    /**
     * Returns the other histories that are being written at the same time as this one. Suppose that history A has stopped,
     * and a restore has begun B. A search from A finds B, because B was written after A began. A search from B does not
     * find A, because A was not written after B began. So we report a pair only if the searches from both sides agree.
     */
    private static List<String> liveBeside(ArchivedHistory history, LiveHistories live) throws IOException {
        long nowMillis = System.currentTimeMillis();
        List<String> others = new ArrayList<>();
        for (GroupIdentity other : live.beside(history.group(), history.identity(), nowMillis)) {
            if (live.beside(history.group(), other, nowMillis).contains(history.identity())) {
                others.add(other.toString());
            }
        }
        return others;
    }

    private static History check(ArchivedHistory history, List<ArchivedHistory> all, List<String> liveBeside)
            throws IOException {
        long completeUntil = history.completeUntilMillis();
        Verification.Report report = Verification.of(history);
        return new History(
                history.group(),
                Long.toHexString(history.identity().groupId()),
                Long.toHexString(history.identity().historyId()),
                report.ranges().stream()
                        .map(range -> new Range(Point.of(range.first()), Point.of(range.last())))
                        .toList(),
                report.problems().isEmpty() ? format(completeUntil) : null,
                report.isEmpty() && Verification.wasAbandoned(history, all) ? List.of() : report.problems(),
                history.endedBy().map(TakeOver::of).orElse(null),
                liveBeside);
    }

    private static @Nullable String format(long timeMillis) {
        return timeMillis == 0 ? null : Moment.format(timeMillis);
    }

    public boolean isIntact() {
        return missing.isEmpty()
                && histories.stream()
                        .allMatch(history ->
                                history.problems().isEmpty() && history.ranges().size() <= 1);
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (History history : histories) {
            String verdict = switch (history.ranges().size()) {
                case 0 -> "stopped before its first snapshot";
                case 1 -> "no damage";
                default -> "the log has a gap";
            };
            lines.add(history.name() + ": " + (history.problems().isEmpty() ? verdict : "damaged or incomplete")
                    + "; history " + history.group() + "-" + history.history()
                    + (history.completeUntil() == null ? "" : ", archived until " + history.completeUntil()));
            history.ranges()
                    .forEach(range -> lines.add("  can be restored from "
                            + range.first().text() + " to " + range.last().text()));
            history.problems().forEach(problem -> lines.add("  " + problem));
            TakeOver end = history.endedBy();
            if (end != null) {
                lines.add("  ended by a take-over at " + end.time() + "; history " + history.group() + "-"
                        + end.history() + " continues the group after entry " + end.index());
            }
            history.liveBeside()
                    .forEach(other -> lines.add("  warning: history " + other
                            + " is live too; if both serve clients, stop one of them now"));
        }
        missing.forEach(group -> lines.add(group + ": not in the archive"));
        return lines;
    }
}
