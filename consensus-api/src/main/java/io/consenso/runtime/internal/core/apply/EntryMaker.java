// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;

/**
 * Creates log entries from the commands that wait at a leader. The default methods create each entry immediately, which
 * is sufficient for active replication. Loop lane only.
 */
public interface EntryMaker {
    /**
     * Returns the commands for one entry, starting with the blocks in {@code first}. Returns empty if no command is
     * waiting.
     */
    interface Queue {
        Optional<Work> take(List<CommandBlock> first) throws MalformedFrameException;
    }

    /** Returns the payload of the next entry, if it can be created now. */
    default Optional<Bytes> next(Queue queue, long commitIndex) throws MalformedFrameException {
        return queue.take(List.of()).map(EntryCodec::encode);
    }

    /** Returns the payload of an entry that was started earlier and is now complete. */
    default Optional<Bytes> completed() {
        return Optional.empty();
    }

    /** Returns whether the next entry can be started. */
    default boolean isFree() {
        return true;
    }

    /** Returns whether commands were taken from the queue that are not in an entry yet. */
    default boolean hasLeft() {
        return false;
    }

    /** Called when entries were appended to the log or committed. */
    default void afterPoll(List<Entry> appended, long commitIndex) {}

    /** Discards everything from the previous leadership. */
    default void reset() {}
}
