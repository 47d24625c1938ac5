// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When a snapshot was taken, by the clock of the replica that has uploaded it. The log time does not tell, because another
 * build may take a snapshot of an idle group hours after the last command.
 *
 * @param startedMillis no other build has touched the state between this time and the snapshot
 * @param takenMillis the snapshot existed at this time
 */
public record SnapshotTime(long startedMillis, long takenMillis) {
    /** The groups are the name of the manifest, its index, and the two times. */
    static final Pattern NAME = Pattern.compile("(" + Folder.NUMBER + "-\\d+-[0-9a-f]{8})-(\\d{1,18})-(\\d{1,18})");

    /** Returns the times by the name of their manifest. If the same content was uploaded twice, the earlier time holds. */
    static Map<String, SnapshotTime> list(ArchivedHistory history) throws IOException {
        Map<String, SnapshotTime> times = new HashMap<>();
        for (Matcher name : history.times.list(NAME, "").all()) {
            times.merge(
                    name.group(1),
                    new SnapshotTime(Long.parseLong(name.group(3)), Long.parseLong(name.group(4))),
                    (one, other) -> one.takenMillis <= other.takenMillis ? one : other);
        }
        return times;
    }

    void write(ArchivedHistory history, String manifest) throws IOException {
        history.times.put(manifest + "-" + startedMillis + "-" + takenMillis, Bytes.EMPTY);
    }
}
