// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.PeerId;
import io.consenso.runtime.internal.history.Archive;
import io.consenso.runtime.internal.history.ArchivedHistory;
import io.consenso.runtime.internal.history.LogPoint;
import io.consenso.runtime.internal.history.Moment;
import io.consenso.runtime.internal.restore.RestorePoint;
import io.consenso.runtime.internal.restore.RestoreTarget;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Restores a group, or partitions, to one moment of an archive.
 *
 * <p>A partition that sleeps writes nothing, so its archive ends early, just like one that lags. Both are restored to their
 * end, and the report names them. The time must be within the archive of at least one partition.
 */
public final class ArchiveRestore {
    private final ArchiveSelection selection;
    private final Moment moment;
    private final List<Part> parts = new ArrayList<>();

    private record Part(int number, RestorePoint point, long completeUntilMillis) {}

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
            ArchivedHistory history = archive.history(selection.sourceOf(number), choice, moment);
            long until = history.completeUntilMillis();
            RestorePoint point = isCommonTime ? atOrBefore(history, until) : RestorePoint.find(history, moment);
            parts.add(new Part(number, point, until));
        }
        if (isCommonTime) {
            requireWithinArchive(archive, choice);
        }
    }

    /** Also asks the partitions that other nodes restore, if necessary, so that all nodes come to the same result. */
    private void requireWithinArchive(Archive archive, Optional<String> choice) throws IOException {
        long end = parts.stream().mapToLong(Part::completeUntilMillis).max().orElseThrow();
        boolean hasBegun = parts.stream().anyMatch(part -> part.point.last().timeMillis() > 0);
        for (int number : selection.others().stream().toArray()) {
            if (end < moment.timeMillis() || !hasBegun) {
                ArchivedHistory history = archive.history(selection.sourceOf(number), choice, moment);
                long until = history.completeUntilMillis();
                end = Math.max(end, until);
                hasBegun = hasBegun || atOrBefore(history, until).last().timeMillis() > 0;
            }
        }
        if (end < moment.timeMillis()) {
            throw new IOException("the archive of " + selection.source() + " ends before " + moment
                    + "; the last moment that can be restored is " + Moment.format(end));
        }
        for (Part part : parts) {
            if (!hasBegun || part.point.last().index() == 0) {
                throw part.point.tooEarly(moment);
            }
        }
    }

    private RestorePoint atOrBefore(ArchivedHistory history, long completeUntilMillis) throws IOException {
        LogPoint last = history.locate(moment.timeMillis() > completeUntilMillis ? Moment.LATEST : moment);
        // A running group may have added later entries just now.
        return new RestorePoint(history, moment.includes(last) ? last : history.locate(moment));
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
                Moment.format(part.completeUntilMillis));
    }

    /** Returns a line for each group, and one about the partitions whose archive ends early. */
    public List<String> report() {
        List<String> lines = new ArrayList<>();
        var ends = parts.stream().mapToLong(Part::completeUntilMillis).summaryStatistics();
        BitSet early = new BitSet();
        for (Part part : parts) {
            lines.add("Restored " + part.point.history()
                    + (selection.source().equals(selection.target())
                            ? ""
                            : " as '" + selection.targetOf(part.number) + "'")
                    + " up to " + part.point.last() + ".");
            early.set(part.number, part.completeUntilMillis < (moment.isTime() ? moment.timeMillis() : ends.getMax()));
        }
        if (selection.count() > 0 && !early.isEmpty()) {
            lines.add("The archives of the partitions " + Ranges.shorten(early)
                    + " end earlier: they were idle, or their last commands are missing. All are complete until "
                    + Moment.format(ends.getMin()) + ".");
        }
        return lines;
    }
}
