// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import io.consenso.examples.etcd.proto.Change;
import io.consenso.examples.etcd.proto.Deletion;
import io.consenso.examples.etcd.proto.SweepMark;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The work that is too large for one command: finishing deletions, and removing compacted versions. */
final class Chores {
    private Chores() {}

    /** Does a part of the work. Returns whether more may be left. */
    static boolean work(Revision command) {
        if (command.deletions.isEmpty()) {
            return sweep(command);
        }
        // The sweep must not pass a revision that still gets changes.
        continueDeletion(command);
        return true;
    }

    private static void continueDeletion(Revision command) {
        Deletion first = command.deletions.getFirst();
        Stream<Row> rows = first.getLease() == 0
                ? command.newest(new KeyRange(first.getKey(), first.getRangeEnd()))
                : command.newestOf(first.getLease(), first.getKey());
        List<Row> now = new ArrayList<>();
        Optional<Row> next = take(rows, row -> command.trySpend(row.key().size()), now);
        now.forEach(command::settle);
        if (next.isPresent()) {
            Deletion rest = first.toBuilder().setKey(next.get().key()).build();
            command.deletions.set(0, rest);
            command.writes.put(Layout.DELETIONS, Revision.placeOf(first), rest);
        } else {
            command.deletions.removeFirst();
            command.writes.delete(Layout.DELETIONS, Revision.placeOf(first));
        }
    }

    /**
     * Passes each compacted change once. It removes the version that the change has replaced, and the change itself if it
     * is a delete. The changes of the compacted revision itself stay, because a watch may begin there.
     */
    private static boolean sweep(Revision command) {
        Tables tables = command.writes;
        SweepMark mark = tables.get(Layout.SWEPT, Layout.ONLY).orElse(SweepMark.getDefaultInstance());
        Place from = new Place(mark.getRevision(), mark.getStep(), Layout.bytes(mark.getKey()));
        Place end = Place.startOf(command.head.getCompacted());
        if (from.revision() >= end.revision()) {
            return false;
        }
        List<Map.Entry<Place, Change>> now = new ArrayList<>();
        Optional<Map.Entry<Place, Change>> next = take(
                tables.scan(Layout.CHANGES.all().from(from).until(end)),
                row -> command.trySpend(
                        row.getKey().key().length() + row.getValue().getValue().size()),
                now);
        now.forEach(row -> sweep(tables, row.getKey(), row.getValue()));
        Place place = next.map(Map.Entry::getKey).orElse(end);
        tables.put(
                Layout.SWEPT,
                Layout.ONLY,
                SweepMark.newBuilder()
                        .setRevision(place.revision())
                        .setStep(place.step())
                        .setKey(Layout.string(place.key()))
                        .build());
        return next.isPresent();
    }

    private static void sweep(Tables tables, Place place, Change change) {
        if (change.hasPrevious()) {
            tables.delete(Layout.CHANGES, Place.of(place.key(), change.getPrevious()));
            tables.delete(Layout.PAST, Layout.PastKey.of(place.key(), change.getPrevious()));
        }
        if (change.getVersion().getNumber() == 0) {
            tables.delete(Layout.CHANGES, place);
            if (tables.get(Layout.KEYS, place.key()).equals(Optional.of(change.getVersion()))) {
                tables.delete(Layout.KEYS, place.key());
            }
        }
    }

    /** Collects rows while they are admitted, and returns the first that is not. */
    private static <T> Optional<T> take(Stream<T> rows, Predicate<T> isAdmitted, List<T> taken) {
        for (Iterator<T> scan = rows.iterator(); scan.hasNext(); ) {
            T row = scan.next();
            if (!isAdmitted.test(row)) {
                return Optional.of(row);
            }
            taken.add(row);
        }
        return Optional.empty();
    }
}
