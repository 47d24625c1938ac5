// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import com.google.protobuf.ByteString;
import io.consenso.Command;
import io.consenso.ReplicatedState;
import io.consenso.coordination.service.proto.Changes;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.LoggedCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Supplier;

/**
 * The last commands that a machine has applied, for remote clients of older builds, which keep a copy of the whole
 * state. Snapshots do not contain them.
 */
public final class RecentCommands {
    public static final long UNKNOWN_INDEX = 0;

    private static final long NEVER = Long.MAX_VALUE;
    private static final int BYTES_MAX = 1 << 20;
    private static final int OVERHEAD_BYTES = 96;

    private final ArrayDeque<LoggedCommand> commands = new ArrayDeque<>();
    private long completeAfter;
    private long lastIndex;
    private long bytes;

    /**
     * Forgets all commands, because the state has changed in another way, at the log entry with this index. If the index
     * is unknown, every caller receives a snapshot until it has the state after the next command.
     */
    public void restartAfter(long index) {
        commands.clear();
        bytes = 0;
        lastIndex = index;
        completeAfter = index == UNKNOWN_INDEX ? NEVER : index;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public void add(Command command) {
        lastIndex = command.index();
        if (completeAfter == NEVER) {
            completeAfter = lastIndex;
        }
        commands.add(LoggedCommand.newBuilder()
                .setIndex(lastIndex)
                .setPayload(ByteString.copyFrom(command.payload().asByteBuffer()))
                .build());
        bytes += command.payload().length() + OVERHEAD_BYTES;
        while (bytes > BYTES_MAX) {
            LoggedCommand oldest = commands.remove();
            bytes -= oldest.getPayload().size() + OVERHEAD_BYTES;
            completeAfter = oldest.getIndex();
        }
    }

    public Changes changes(ChangesQuery query, Supplier<ReplicatedState.Snapshot> state) {
        Changes.Builder changes = Changes.newBuilder().setLastIndex(lastIndex);
        if (query.hasAfter() && query.getAfter() >= completeAfter) {
            return changes.addAllCommands(after(query.getAfter())).build();
        }
        return changes.setSnapshot(encode(state.get())).build();
    }

    private Iterable<LoggedCommand> after(long index) {
        ArrayDeque<LoggedCommand> later = new ArrayDeque<>();
        for (Iterator<LoggedCommand> backwards = commands.descendingIterator(); backwards.hasNext(); ) {
            LoggedCommand command = backwards.next();
            if (command.getIndex() <= index) {
                break;
            }
            later.addFirst(command);
        }
        return later;
    }

    private static ByteString encode(ReplicatedState.Snapshot state) {
        try (ByteString.Output out = ByteString.newOutput()) {
            state.writeTo(out);
            return out.toByteString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
