// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.PeerId;
import io.consenso.runtime.internal.history.restore.RestorePoint;
import io.consenso.runtime.internal.history.restore.RestoreTarget;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Restores a group, or partitions, to one moment of an archive. */
public final class ArchiveRestore {
    /** Twice the longest pause between the heartbeats of an idle group, with the default interval. */
    private static final long IDLE_MILLIS_MAX = 120_000;

    /** More than that pause with an interval of a minute. The archive does not record the interval. */
    private static final long SLOW_IDLE_MILLIS_MAX = 900_000;

    private final ArchiveSelection selection;
    private final Moment moment;
    private final List<Part> parts = new ArrayList<>();

    /** The time up to which the archive of each selected partition is complete. */
    private final Map<Integer, Long> ends = new TreeMap<>();

    /** The partitions whose archive ends with a heartbeat. */
    private final BitSet idle = new BitSet();

    private record Part(int number, RestorePoint point) {}

    /**
     * What was restored of one group.
     *
     * @param time the log time of the last entry
     * @param archivedUntil the time up to which the archive is known to be complete
     */
    public record Row(String group, String from, String history, long index, String time, String archivedUntil) {}

    /** Finds the moment in each selected group, so that most errors come before the data directory is touched. */
    public ArchiveRestore(Archive archive, ArchiveSelection selection, Optional<String> choice, Moment moment)
            throws IOException {
        this.selection = selection;
        this.moment = moment;
        if (moment.isIndex() && selection.numbers().cardinality() > 1) {
            throw new IllegalArgumentException(
                    "each partition has its own indexes; give --until a time, or name one partition with --group");
        }
        boolean isCommonTime = selection.count() > 0 && moment.isTime();
        for (int number : selection.numbers().stream().toArray()) {
            ArchivedHistory history = historyOf(number, archive, choice);
            long end = history.completeUntilMillis();
            if (isCommonTime && end < moment.timeMillis() && moment.precedesLastChangeOf(history)) {
                end = moment.timeMillis();
            }
            ends.put(number, end);
            if (!isCommonTime) {
                RestorePoint point = RestorePoint.find(history, moment);
                parts.add(new Part(number, point));
                idle.set(number, end > point.last().timeMillis());
            } else if (end >= moment.timeMillis()) {
                parts.add(new Part(number, new RestorePoint(history, moment, moment.lastEntryIn(history))));
            }
        }
        if (isCommonTime) {
            requireComplete(choice);
            requireBegun(archive, choice);
        }
    }

    private ArchivedHistory historyOf(int number, Archive archive, Optional<String> choice) throws IOException {
        List<String> all = IntStream.range(0, selection.count())
                .mapToObj(selection::sourceOf)
                .toList();
        return archive.history(selection.sourceOf(number), choice, moment, all);
    }

    private void requireComplete(Optional<String> choice) throws IOException {
        BitSet early = endingBefore(moment.timeMillis());
        if (!early.isEmpty()) {
            throw new IOException("the archives of the partitions " + Ranges.shorten(early) + " end before " + moment
                    + "; the last moment that can be restored is " + commonEnd()
                    + ". Use that time on all nodes, or restore what these partitions have with '--only "
                    + Ranges.format(early) + " --history " + choice.orElse(moment.toString()) + "' and no --until");
        }
    }

    /** Some partitions may have had no command yet, but not all of them, including those for other nodes. */
    private void requireBegun(Archive archive, Optional<String> choice) throws IOException {
        boolean hasBegun = parts.stream().anyMatch(part -> part.point.last().timeMillis() > 0);
        for (int number : selection.others().stream().toArray()) {
            if (!hasBegun) {
                ArchivedHistory other = historyOf(number, archive, choice);
                LogPoint end = other.end();
                hasBegun = (moment.includes(end) ? end : other.locate(moment)).timeMillis() > 0;
            }
        }
        for (Part part : parts) {
            if (!hasBegun || part.point.last().index() == 0) {
                throw part.point.tooEarly(moment);
            }
        }
    }

    private BitSet endingBefore(long millis) {
        BitSet early = new BitSet();
        ends.forEach((number, end) -> early.set(number, end < millis));
        return early;
    }

    private String commonEnd() {
        return Moment.format(Collections.min(ends.values()));
    }

    /** Restores the groups that an earlier run has not restored to the same entry. Never replaces other data. */
    public List<Row> writeTo(Storage storage, PeerId self, Consumer<String> progress) throws IOException {
        Set<String> stored = Set.copyOf(storage.groups());
        List<Part> missing = new ArrayList<>();
        for (Part part : parts) {
            RestoreTarget target = target(storage, self, part);
            boolean exists = stored.contains(target.group());
            if (!exists || !target.has(part.point)) {
                missing.add(part);
                if (selection.count() > 0 && !(exists && RestoreTarget.isIncomplete(storage.log(target.group())))) {
                    new StoredPartitions(storage)
                            .prepare(new PartitionName(selection.target(), part.number, selection.count()));
                }
            }
        }
        // First all, so that a node that is started too early does not take a missing partition for a new one.
        for (Part part : missing) {
            target(storage, self, part).reserve();
        }
        for (Part part : missing) {
            progress.accept("restoring " + selection.targetOf(part.number));
            try {
                part.point.restoreTo(target(storage, self, part));
            } catch (IOException e) {
                throw new IOException(
                        RemotePartitions.reason(e) + ". The restore is incomplete; repeat it before you start the node",
                        e);
            }
        }
        return parts.stream().map(this::row).toList();
    }

    private RestoreTarget target(Storage storage, PeerId self, Part part) {
        return new RestoreTarget(storage, selection.targetOf(part.number), self);
    }

    private Row row(Part part) {
        return new Row(
                selection.targetOf(part.number),
                part.point.history().group(),
                part.point.history().identity().toString(),
                part.point.last().index(),
                Moment.format(part.point.last().timeMillis()),
                Moment.format(Objects.requireNonNull(ends.get(part.number))));
    }

    /** Returns a line for each group. */
    public List<String> report() {
        boolean isRenamed = !selection.source().equals(selection.target());
        return parts.stream()
                .map(part -> "Restored " + part.point.history()
                        + (isRenamed ? " as '" + selection.targetOf(part.number) + "'" : "")
                        + " up to " + part.point.last() + ".")
                .toList();
    }

    /** Returns a warning if each partition gets its own latest moment. */
    public Optional<String> warning() {
        if (moment.isTime() || parts.size() == 1) {
            return Optional.empty();
        }
        long latest = Collections.max(ends.values());
        BitSet lagging = endingBefore(latest - IDLE_MILLIS_MAX);
        BitSet quiet = (BitSet) lagging.clone();
        quiet.and(idle);
        quiet.andNot(endingBefore(latest - SLOW_IDLE_MILLIS_MAX));
        lagging.andNot(quiet);
        return Optional.of(
                "the partitions are not restored to one time, but each to the end of its archive."
                        + " For one time, use --until " + commonEnd()
                        + sentence(quiet, "were idle when their archives ended, minutes before the others")
                        + sentence(
                                lagging,
                                "have probably lost commands, because their archives end minutes before the others")
                        + (quiet.isEmpty() && !lagging.intersects(idle)
                                ? ""
                                : ". For an idle partition, up to 12 times the archiveInterval is normal; more means that uploads have failed"));
    }

    private static String sentence(BitSet numbers, String text) {
        return numbers.isEmpty() ? "" : ". The partitions " + Ranges.shorten(numbers) + " " + text;
    }
}
