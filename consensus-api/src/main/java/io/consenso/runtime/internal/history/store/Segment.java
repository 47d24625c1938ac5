// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An object with consecutive entries. Its name begins with the last index, so a listing from an index finds it first. */
record Segment(long first, LogPoint last) {
    static final Pattern NAME = Pattern.compile("\\d{11}/\\d{4}/" + Folder.NUMBER + "-(\\d{1,18})-(\\d{1,18})");

    /** No segment crosses a multiple of this, so all copies of an entry are in one folder of bounded size. */
    private static final int FOLDER_ENTRIES = 10_000;

    /** The position in this list is stored. */
    private static final List<Entry.Kind> KINDS = List.of(Entry.Kind.NOOP, Entry.Kind.COMMANDS, Entry.Kind.MEMBERSHIP);

    static @Nullable Segment next(Folder.Listing listing) throws IOException {
        Matcher name = listing.next();
        return name == null
                ? null
                : new Segment(
                        Long.parseLong(name.group(2)),
                        new LogPoint(Long.parseLong(name.group(1)), Long.parseLong(name.group(3))));
    }

    static String prefix(long lastIndex) {
        String digits = Folder.number(lastIndex);
        return digits.substring(0, 11) + "/" + digits.substring(11, 15) + "/" + digits;
    }

    static boolean isSameFolder(long index, long other) {
        return index / FOLDER_ENTRIES == other / FOLDER_ENTRIES;
    }

    String name() {
        return prefix(last.index()) + "-" + first + "-" + last.timeMillis();
    }

    /** Writes as many entries as fit into one segment, and returns the last of them. */
    static LogPoint write(Folder log, LogPoint previous, List<Entry> entries) throws IOException {
        List<Entry> taken = new ArrayList<>();
        LogPoint last = previous;
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.size();
            if (!taken.isEmpty() && (bytes > Folder.OBJECT_BYTES || !isSameFolder(last.index(), entry.index()))) {
                break;
            }
            last = last.next(entry);
            taken.add(entry);
        }
        log.put(new Segment(previous.index() + 1, last).name(), out -> {
            for (Entry entry : taken) {
                out.writeLong(entry.epoch());
                out.writeByte(KINDS.indexOf(entry.kind()));
                Folder.writeBytes(out, entry.payload());
            }
        });
        return last;
    }

    List<Entry> read(Folder log) throws IOException {
        return log.get(name(), in -> {
            List<Entry> entries = new ArrayList<>();
            for (long index = first; index <= last.index(); index++) {
                entries.add(new Entry(index, in.getLong(), KINDS.get(in.get()), Folder.readBytes(in)));
            }
            return entries;
        });
    }
}
