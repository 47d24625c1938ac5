// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** Tells the operator about gaps and failed deletions. The {@link SnapshotCopier} reports, and any thread reads. */
final class ArchiveHealth {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.archive.Archiver");

    final AtomicLong gaps = new AtomicLong();
    final AtomicLong failures = new AtomicLong();
    private final ReplicaContext context;
    private volatile boolean needsSnapshot;
    private volatile Optional<String> gap = Optional.empty();
    private boolean wasRestorable;
    private boolean hasDeletionFailed;

    ArchiveHealth(ReplicaContext context) {
        this.context = context;
    }

    /** Sets whether the archive should begin with entry 1. If not, the wait for its first snapshot counts as no gap. */
    void expectFirstEntry(boolean isExpected) {
        wasRestorable = isExpected;
    }

    void checked(LogPoint restorable, boolean hasGap) {
        wasRestorable |= restorable.index() > 0;
        if (hasGap && wasRestorable && gap.isEmpty()) {
            String text = restorable.index() == 0
                    ? "the archive has a gap until a new snapshot is archived: it has lost its objects or never got them"
                    : "the archive has a gap after " + restorable + ", until a new snapshot is archived";
            gap = Optional.of(text);
            gaps.incrementAndGet();
            LOG.warn("{}: {}", context.name(), text);
        } else if (!hasGap && needsSnapshot) {
            gap = Optional.empty();
            LOG.info("{}: the archive can restore the latest moment", context.name());
        }
        needsSnapshot = hasGap;
    }

    void stoppedWriting() {
        needsSnapshot = false;
        gap = Optional.empty();
    }

    /** Takes the result of deleting expired objects. A single failure is only counted. */
    void expired(Optional<Exception> failure) {
        if (failure.isEmpty()) {
            context.problems().clear(HealthProblems.Kind.ARCHIVE_GROWS);
        } else {
            failures.incrementAndGet();
            String text = "cannot delete expired objects, so the archive grows (" + failure.get()
                    + "). Check its permissions";
            if (hasDeletionFailed && context.problems().report(HealthProblems.Kind.ARCHIVE_GROWS, text)) {
                LOG.warn("{}: {}", context.name(), text);
            }
        }
        hasDeletionFailed = failure.isPresent();
    }

    boolean needsSnapshot() {
        return needsSnapshot;
    }

    Optional<String> gap() {
        return gap;
    }
}
