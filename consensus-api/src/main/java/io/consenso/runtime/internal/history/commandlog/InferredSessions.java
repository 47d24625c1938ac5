// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SessionState;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Deduplicates entries that no snapshot precedes, so that their session table is lost. It first {@linkplain #survey
 * surveys} them, to learn where each session stood at the beginning, and which commands came after its expiry.
 *
 * <p>The log does not always tell. A command that was being resent at the beginning may appear at another copy than the
 * applied one. A command that reached an ended session appears, unless its owner has sent it again in a new one.
 */
final class InferredSessions implements Deduplicator {
    private static final int BLOCKS_MAX = 256;

    /** How soon after the renewal of its session a replica sends its commands again. */
    private static final long RESEND_MILLIS = 10_000;

    private final Map<Long, Session> sessions = new HashMap<>();
    private final Set<Long> staleEntries = new HashSet<>();
    private long resendUntilMillis = Long.MIN_VALUE;

    // Passive replication: the last entry whose updates seem to be applied, and its base.
    private long updatedAt;
    private long updatedFrom;

    private record Span(long floor, long first, long last) {}

    private static final class Session {
        private final List<Span> firstBlocks = new ArrayList<>();

        /** The checksum of the first command of each block that the owner still waits for, by sequence number. */
        private final TreeMap<Long, Integer> unanswered = new TreeMap<>();

        private boolean isInSnapshot;
        private long sequenceMax = Long.MAX_VALUE;
        private long surveyedSequence;
        private long surveyedIndex;
        private long lastSequence = -1;

        /** The first block may follow a lost one, so this chooses the beginning that explains the most commands. */
        long firstApplied(long firstLogged) {
            long best = firstLogged;
            for (Span block : firstBlocks) {
                if (countFrom(block.first()) > countFrom(best)) {
                    best = block.first();
                }
            }
            return best;
        }

        private long countFrom(long first) {
            long last = first - 1;
            long count = 0;
            for (Span block : firstBlocks) {
                long next = Math.max(block.first(), last + 1);
                if (next <= block.last() && Sessions.Session.isNext(last, next, block.floor())) {
                    count += block.last() - next + 1;
                    last = block.last();
                }
            }
            return count;
        }
    }

    /** Takes the header of the snapshot that follows the entries; it is empty if there is none. */
    InferredSessions(SnapshotHeader later) {
        for (SessionState state : later.getSessionsList()) {
            Session session = session(state.getId());
            session.isInSnapshot = true;
            session.sequenceMax = state.getLastSequence();
        }
    }

    private Session session(long id) {
        return sessions.computeIfAbsent(id, _ -> new Session());
    }

    /** Call it for all entries in order, before the first one is applied. */
    void survey(long index, EntryCodec.Batch batch) throws MalformedFrameException {
        for (CommandBlock block : batch.blocks()) {
            if (block.open().filter(InferredSessions::isRenewal).isPresent()) {
                resendUntilMillis = batch.timeMillis() + RESEND_MILLIS;
            } else if (!block.commands().isEmpty()
                    && (batch.style() != Style.PASSIVE || surveyUpdates(index, batch.base(), block))) {
                surveyBlock(block, LoggedCommand.allOf(index, batch.timeMillis(), batch.style(), block));
            }
        }
    }

    /** A replica counts its sessions in the nonce. A client has a random one, and renews its session before it sends. */
    private static boolean isRenewal(OpenSession request) {
        return request.getNonceLow() > 1 && request.getNonceLow() <= Integer.MAX_VALUE;
    }

    /** Returns false if the updates are stale. A primary logs a command again only if its earlier update was stale. */
    private boolean surveyUpdates(long index, long base, CommandBlock block) {
        if (index != updatedAt && base < updatedAt) {
            // Only the entry with the later base can have been applied, or else the first.
            if (base <= updatedFrom) {
                staleEntries.add(index);
                return false;
            }
            staleEntries.add(updatedAt);
        }
        Session session = session(block.session());
        if (block.first() <= session.surveyedSequence) {
            staleEntries.add(session.surveyedIndex);
        }
        updatedAt = index;
        updatedFrom = base;
        return true;
    }

    private void surveyBlock(CommandBlock block, List<LoggedCommand> commands) {
        Session session = session(block.session());
        LoggedCommand first = commands.getFirst();
        int checksum = first.payload().crc32c();
        if (session.firstBlocks.isEmpty() && block.first() > 1 && first.timeMillis() <= resendUntilMillis) {
            // A replica keeps its sequence numbers when it renews an expired session.
            sessions.entrySet().stream()
                    .filter(other -> other.getKey() < block.session())
                    .map(Map.Entry::getValue)
                    .filter(other -> !other.isInSnapshot && other.sequenceMax == Long.MAX_VALUE)
                    .filter(other -> Objects.equals(other.unanswered.get(block.first()), checksum))
                    .max(Comparator.comparingLong(other -> other.surveyedIndex))
                    .ifPresent(expired -> expired.sequenceMax = block.first() - 1);
        }
        session.surveyedIndex = first.index();
        session.surveyedSequence = block.first() + commands.size() - 1;
        if (session.firstBlocks.size() < BLOCKS_MAX) {
            session.firstBlocks.add(new Span(block.floor(), block.first(), session.surveyedSequence));
        }
        session.unanswered.headMap(block.floor()).clear();
        if (session.unanswered.size() < BLOCKS_MAX) {
            session.unanswered.put(block.first(), checksum);
        }
    }

    @Override
    public void apply(long index, long timeMillis, EntryCodec.Batch batch, Consumer<LoggedCommand> applied)
            throws MalformedFrameException {
        if (staleEntries.remove(index)) {
            return;
        }
        for (CommandBlock block : batch.blocks()) {
            for (LoggedCommand command : LoggedCommand.allOf(index, timeMillis, batch.style(), block)) {
                Session session = session(block.session());
                if (session.lastSequence < 0) {
                    session.lastSequence = session.firstApplied(block.first()) - 1;
                }
                if (command.sequence() <= session.sequenceMax
                        && Sessions.Session.isNext(session.lastSequence, command.sequence(), block.floor())) {
                    session.lastSequence = command.sequence();
                    applied.accept(command);
                }
            }
        }
    }
}
