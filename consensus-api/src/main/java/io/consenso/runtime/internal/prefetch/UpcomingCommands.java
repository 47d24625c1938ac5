// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.disk.RowPrefetch;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Walks through the log ahead of the apply lane, and prefetches for each command. It includes entries that are not committed
 * yet, so the reads overlap with the replication. It sees only entries that are in memory. Apply lane only.
 */
final class UpcomingCommands {
    private static final LengthPrefixed NO_COMMANDS = new LengthPrefixed(Bytes.EMPTY);

    private final LogTail tail;
    private final Codec<?> codec;
    private final PrefetchWindow window;

    /** The entries that the apply lane has in hand. During a replay, the tail has none of them in memory. */
    private List<Entry> slice = List.of();

    // The first command that is not applied: the index of its entry, and its position in there.
    private long nextIndex;
    private int nextPosition;

    // The cursor: the entry that it has opened last, the position of its next command, and what is left of that entry.
    private long index;
    private int position;
    private Iterator<CommandBlock> blocks = Collections.emptyIterator();
    private LengthPrefixed commands = NO_COMMANDS;

    UpcomingCommands(LogTail tail, Codec<?> codec, PrefetchWindow window) {
        this.tail = tail;
        this.codec = codec;
        this.window = window;
    }

    void setSlice(List<Entry> entries) {
        slice = entries;
    }

    /** Notes that all commands before this position of this entry are applied. */
    void appliedBefore(long entryIndex, int commandPosition) {
        nextIndex = entryIndex;
        nextPosition = commandPosition;
        window.dropBefore(entryIndex, commandPosition);
    }

    /** Prefetches for further commands, until the window is full or the log ends. */
    void fill(RowPrefetch state, int readsMax) {
        if (index < nextIndex) {
            moveBehind(nextIndex - 1);
        }
        try {
            while (window.hasRoom(readsMax) && hasCommand()) {
                Bytes command = commands.next();
                int at = position++;
                if (index > nextIndex || at >= nextPosition) {
                    prefetch(state, command, window.add(index, at, command.length()));
                }
            }
        } catch (MalformedFrameException | UncheckedIOException _) {
            // The apply lane reports the entry when it reaches it.
            moveBehind(index);
        }
    }

    private void prefetch(RowPrefetch state, Bytes command, RowPrefetch.Tasks tasks) {
        try {
            state.command(codec.decode(command), tasks);
        } catch (Throwable _) {
            // The codec or idempotencyKey has thrown. That counts only when the command is applied.
        }
    }

    /** Moves the cursor over blocks and entries, to the next command if there is one. */
    private boolean hasCommand() throws MalformedFrameException {
        while (!commands.hasNext()) {
            if (blocks.hasNext()) {
                commands = blocks.next().reader();
                continue;
            }
            Entry entry = entryAt(index + 1);
            if (entry == null) {
                return false;
            }
            moveBehind(entry.index());
            position = 0;
            if (entry.kind() == Entry.Kind.COMMANDS) {
                blocks = EntryCodec.decode(entry.payload()).blocks().iterator();
            }
        }
        return true;
    }

    private @Nullable Entry entryAt(long wanted) {
        long offset = slice.isEmpty() ? -1 : wanted - slice.getFirst().index();
        if (offset >= 0 && offset < slice.size()) {
            return slice.get((int) offset);
        }
        List<Entry> found =
                wanted <= tail.lastIndex() && tail.isInMemory(wanted) ? tail.entries(wanted, wanted + 1, 1) : List.of();
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Drops all reads that have not begun. The next {@link #fill} starts again at the first command that is not applied. */
    void clear() {
        window.clear();
        moveBehind(0);
    }

    private void moveBehind(long entryIndex) {
        index = entryIndex;
        blocks = Collections.emptyIterator();
        commands = NO_COMMANDS;
    }
}
