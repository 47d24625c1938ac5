// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Version;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.core.request.ReplyMemory;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import java.util.function.Consumer;

/** Keeps the session table as {@code Applier} does, from a snapshot or from entry 1 on. Its result is exact. */
final class KnownSessions implements Deduplicator {
    private static final Reply NO_REPLY = Reply.of(Bytes.EMPTY);

    private final Sessions sessions = new Sessions(
            new ReplyMemory(MemoryBudget.of(MemoryBudget.defaultBytes()).open(MemoryBudget.Use.STORED_REPLIES)));
    private Version version;
    private long historyId;
    private long changedAt;

    KnownSessions(SnapshotHeader header) {
        sessions.restore(header);
        version = EntryCodec.fromProto(header.getVersion());
        historyId = header.getIdentity().getHistoryId();
        changedAt = header.getChangedAt();
    }

    @Override
    public void apply(long index, long timeMillis, EntryCodec.Batch batch, Consumer<LoggedCommand> applied)
            throws MalformedFrameException {
        batch.version().ifPresent(raised -> raise(index, raised, batch));
        sessions.advanceTo(timeMillis, _ -> changedAt = index);
        boolean isStale = batch.style() == Style.PASSIVE && batch.base() != changedAt;
        for (CommandBlock block : batch.blocks()) {
            if (block.open().isPresent()) {
                block.open().filter(request -> !isClosing(request)).ifPresent(sessions::open);
                continue;
            }
            Sessions.Session session = sessions.use(block.session()).orElse(null);
            if (session == null || isStale) {
                continue;
            }
            for (LoggedCommand command : LoggedCommand.allOf(index, timeMillis, batch.style(), block)) {
                if (session.isNext(command.sequence(), block.floor())) {
                    session.applied(command.sequence(), NO_REPLY);
                    session.forgetBelow(Long.MAX_VALUE);
                    changedAt = index;
                    applied.accept(command);
                }
            }
        }
        for (CommandBlock block : batch.blocks()) {
            block.open().filter(this::isClosing).flatMap(sessions::close).ifPresent(_ -> changedAt = index);
        }
    }

    private boolean isClosing(OpenSession request) {
        return request.getClose() && !LegacyRule.NO_SESSION_CLOSING.appliesTo(version);
    }

    private void raise(long index, Version raised, EntryCodec.Batch batch) {
        long logged = batch.identity().map(GroupIdentity::historyId).orElse(historyId);
        if (batch.identity().isEmpty() || logged != historyId || raised.application() > version.application()) {
            changedAt = index;
        }
        if (logged != historyId) {
            sessions.skipIdsOfEarlierHistories(batch.timeMillis());
        }
        historyId = logged;
        version = version.union(raised);
    }
}
