// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Executes requests on the leader in turns. In passive replication, the primary executes requests, proposes the result
 * as one entry, and starts the next turn when that entry is committed. It does not wait for entries of the previous
 * primary, which are rare. This is only an optimization: {@link Applier} skips updates that were computed on another
 * state. In semi-active replication, a turn ends when the decisions are made. Loop lane only.
 *
 * <p>{@code Decisions} and {@code Execution} do the work of a turn. To apply a passive entry, a replica first ends the
 * sessions that expire at its time. Then it checks that the base of the entry is still the last change of the state. If
 * not, it skips the blocks, and their senders repeat the commands.
 */
public final class PrimaryTurn implements EntryMaker {
    private final Style style;
    private final Executor executor;
    private Stage stage = Stage.FREE;
    private Optional<PreparedEntry> executed = Optional.empty();
    private Bytes proposed = Bytes.EMPTY;
    private Bytes seal = Bytes.EMPTY;
    private long inFlight;

    /** Commands that were taken for the last entry but did not fit into it. */
    private List<CommandBlock> left = List.of();

    private long leaderships;

    private enum Stage {
        FREE,
        EXECUTING,
        PROPOSED,
        IN_FLIGHT
    }

    /**
     * Executes commands on the apply lane after the entry at {@code atIndex} is applied. Calls {@code whenExecuted} on
     * the loop lane.
     */
    public interface Executor {
        void execute(long atIndex, Work work, Consumer<PreparedEntry> whenExecuted);
    }

    PrimaryTurn(Style style, Executor executor) {
        this.style = style;
        this.executor = executor;
    }

    /** Returns whether the last turn has ended. */
    @Override
    public boolean isFree() {
        return stage == Stage.FREE;
    }

    @Override
    public boolean hasLeft() {
        return !left.isEmpty();
    }

    /** Starts the execution of the next commands. {@link #completed} returns the result. */
    @Override
    public Optional<Bytes> next(Queue queue, long commitIndex) throws MalformedFrameException {
        if (isFree()) {
            Optional<Work> work = queue.take(left);
            left = List.of();
            // A decision may be made on any state, so it need not wait for earlier entries.
            work.ifPresent(commands -> execute(style == Style.PASSIVE ? commitIndex : 0, commands));
        }
        return Optional.empty();
    }

    private void execute(long atIndex, Work work) {
        stage = Stage.EXECUTING;
        seal = work.seal();
        long leadership = leaderships;
        executor.execute(atIndex, work, prepared -> {
            if (leadership == leaderships) {
                executed = Optional.of(prepared);
            }
        });
    }

    @Override
    public Optional<Bytes> completed() {
        if (executed.isEmpty()) {
            return Optional.empty();
        }
        PreparedEntry prepared = executed.get();
        executed = Optional.empty();
        left = prepared.left();
        stage = Stage.FREE;
        if (prepared.blocks().isEmpty()) {
            return Optional.empty();
        }
        Bytes payload = EntryCodec.encode(style, prepared, seal);
        if (style == Style.PASSIVE) {
            stage = Stage.PROPOSED;
            proposed = payload;
        }
        return Optional.of(payload);
    }

    /** Finds the proposed entry among the appended ones and waits until it is committed. */
    @Override
    public void afterPoll(List<Entry> appended, long commitIndex) {
        if (stage == Stage.PROPOSED) {
            for (Entry entry : appended) {
                if (entry.kind() == Entry.Kind.COMMANDS && entry.payload().equals(proposed)) {
                    stage = Stage.IN_FLIGHT;
                    inFlight = entry.index();
                }
            }
        }
        if (stage == Stage.IN_FLIGHT && inFlight <= commitIndex) {
            stage = Stage.FREE;
            proposed = Bytes.EMPTY;
        }
    }

    @Override
    public void reset() {
        leaderships++;
        left = List.of();
        stage = Stage.FREE;
        executed = Optional.empty();
    }
}
