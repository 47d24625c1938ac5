// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.io.IOException;
import java.util.OptionalLong;

/** The index of an entry, and the log time after it. Log time never falls. */
public record LogPoint(long index, long timeMillis) {
    /** The point before entry 1. */
    public static final LogPoint ZERO = new LogPoint(0, 0);

    /** Returns the point of the next entry, with the time that its commands see. */
    public LogPoint next(Entry entry) throws IOException {
        if (entry.index() != index + 1 || entry.kind() == Entry.Kind.OMITTED) {
            throw new IOException("entry " + entry.index() + " is from a witness, or does not follow entry " + index);
        } else if (entry.kind() != Entry.Kind.COMMANDS) {
            return new LogPoint(entry.index(), timeMillis);
        }
        try {
            EntryCodec.Batch batch = EntryCodec.decode(entry.payload());
            return new LogPoint(entry.index(), batch.logMillisAfter(timeMillis));
        } catch (MalformedFrameException e) {
            throw new IOException("cannot decode entry " + entry.index(), e);
        }
    }

    /**
     * Returns when the next entry was appended, or 0 if that is unknown. Empty if it belongs to the same moments as this point.
     * The identity of a new group does, so that a partition without commands keeps its id.
     */
    OptionalLong appendedMillis(Entry next) throws IOException {
        try {
            return next.kind() != Entry.Kind.COMMANDS
                            || (timeMillis == 0
                                    && EntryCodec.decode(next.payload())
                                            .identity()
                                            .isPresent())
                    ? OptionalLong.empty()
                    : EntryCodec.appendedMillis(next.payload());
        } catch (MalformedFrameException e) {
            throw new IOException("cannot decode entry " + next.index(), e);
        }
    }

    LogPoint max(LogPoint other) {
        return other.index > index ? other : this;
    }

    @Override
    public String toString() {
        return "entry " + index + (timeMillis == 0 ? "" : " (" + Moment.format(timeMillis) + ")");
    }
}
