// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;
import java.util.Optional;

/** Tells a writer which entries a history has. Lists the names of objects, and reads none. */
public record LogCoverage(ArchivedHistory history) {
    /** Returns up to where the log continues without a gap, or empty if no segment has this entry or the next one. */
    public Optional<LogPoint> endFrom(long index) throws IOException {
        Optional<LogPoint> end = Optional.empty();
        long next = index + 1;
        Folder.Listing listing = history.log.segmentsAfter(Math.max(0, index - 1));
        for (Segment segment = Segment.next(listing); segment != null; segment = Segment.next(listing)) {
            if (segment.first() <= next) {
                end = Optional.of(segment.last());
                next = segment.last().index() + 1;
            } else if (!Segment.isSameFolder(next, segment.first())) {
                break;
            }
        }
        return end;
    }

    /** Returns the first end of a segment after this entry. */
    public Optional<LogPoint> firstAfter(long index) throws IOException {
        return Optional.ofNullable(Segment.next(history.log.segmentsAfter(index)))
                .map(Segment::last);
    }

    /** Returns the point of the newest snapshot, or {@link LogPoint#ZERO}. */
    public LogPoint newestSnapshot() throws IOException {
        return Manifest.list(history).stream().map(Manifest::point).reduce(LogPoint.ZERO, LogPoint::max);
    }
}
