// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.OwnSession;
import io.consenso.runtime.internal.core.request.Proposals;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Follows the blocks that a leader receives for each session, to find gaps and commands that have expired. Loop lane only. */
final class ReceivedBlocks {
    private final OwnSession own;
    private final Proposals proposals;

    /** The last state that the owner of each session has reported. */
    private final TreeMap<Long, Received> received = new TreeMap<>();

    /**
     * The received commands of a session.
     *
     * @param next the sequence number of the next expected command
     * @param isAskedFor whether an empty block in the log asks the owner to send again from {@code next}
     * @param floor the owner no longer waits for commands below this sequence number
     */
    private record Received(long next, boolean isAskedFor, long floor) {}

    ReceivedBlocks(OwnSession own, Proposals proposals) {
        this.own = own;
        this.proposals = proposals;
    }

    /**
     * Returns what must be logged for a received block.
     *
     * <p>If there is no space for a block, or if an earlier block was lost, logging the block would be useless. An
     * empty block is logged instead. When its owner applies it, the owner sends the commands again. Until then, further
     * blocks are dropped, unless their floor shows that the owner no longer waits for the missing commands.
     *
     * <p>A block without commands reports the owner's floor. It is logged only if the owner still waits for earlier
     * commands.
     */
    Optional<CommandBlock> toLog(CommandBlock block, BooleanSupplier fits) throws MalformedFrameException {
        long end = block.end();
        if (block.open().isPresent()) {
            return Optional.of(block);
        }
        if (block.commands().isEmpty()) {
            received.computeIfPresent(
                    block.session(),
                    (_, known) ->
                            new Received(known.next(), known.isAskedFor(), Math.max(known.floor(), block.floor())));
            return block.first() > block.floor() ? Optional.of(block) : Optional.empty();
        }
        if (received.size() > Sessions.SESSIONS_MAX) {
            // The oldest session has probably expired. If not, some of its commands may be logged in vain.
            received.pollFirstEntry();
        }
        Received before = received.getOrDefault(block.session(), new Received(block.first(), false, 0));
        if (end <= before.floor()) {
            // A late copy. It must not change which command is expected next.
            return Optional.empty();
        }
        long floor = Math.max(before.floor(), block.floor());
        boolean isGap = block.first() > before.next() && floor <= before.next();
        if (isGap && before.isAskedFor()) {
            return Optional.empty();
        }
        if (!isGap && fits.getAsBoolean()) {
            received.put(block.session(), new Received(end, false, floor));
            return Optional.of(block);
        }
        received.put(block.session(), new Received(isGap ? before.next() : block.first(), true, floor));
        return Optional.of(block.with(end, Bytes.EMPTY));
    }

    void clear() {
        received.clear();
    }

    /** Returns the block without the commands that its owner no longer waits for, or null if these are all. */
    @Nullable
    CommandBlock awaited(CommandBlock block) throws MalformedFrameException {
        return block.commands().isEmpty() ? block : block.withFloor(floor(block.session()));
    }

    /** Returns the first sequence number for which the session's owner still waits, as far as this replica knows. */
    private long floor(long session) {
        if (session != 0 && session == own.id()) {
            return proposals.head();
        }
        Received known = received.get(session);
        return known == null ? 0 : known.floor();
    }
}
