// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.clock.GroupClock;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchiveDamageException;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogCoverage;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The history in the archive to which a replica writes. Thread-safe. */
record ArchiveTarget(ReplicaContext context, Archive archive, GroupIdentity identity, long beganMillis) {
    /** Returns empty until the log has named the group and its present history. Loop lane. */
    static Optional<ArchiveTarget> of(TaskContext loop, StoredState stored, ArchiveStore store, GroupClock clock) {
        ReplicaContext context = loop.context();
        GroupIdentity logged = loop.appliedState().identity();
        if (logged.groupId() == 0 || !context.identity().get().equals(Optional.of(logged))) {
            return Optional.empty();
        }
        List<Continuation> made =
                stored.group().map(GroupConfig::getContinuationsList).orElse(List.of());
        long beganMillis =
                made.isEmpty() ? clock.millisAtMost() : made.getLast().getTimeMillis();
        return Optional.of(new ArchiveTarget(context, new Archive(store), logged, beganMillis));
    }

    /** Registers the history unless the archive has it, and returns its writer. */
    HistoryWriter register() throws IOException {
        return archive.writer(
                context.group(), identity, beganMillis, context.options().archiveRetention());
    }

    /** Returns whether the archive has other content at the index of this entry. Epochs differ between members. */
    boolean contradicts(Entry own) throws IOException {
        try {
            List<Entry> archived = archive.history(context.group(), identity).entriesAfter(own.index() - 1);
            return !archived.isEmpty() && !archived.getFirst().payload().equals(own.payload());
        } catch (ArchiveDamageException _) {
            // A gap or a damaged segment must not keep later entries out.
            return false;
        }
    }

    LogCoverage coverage() {
        return new LogCoverage(archive.history(context.group(), identity));
    }
}
