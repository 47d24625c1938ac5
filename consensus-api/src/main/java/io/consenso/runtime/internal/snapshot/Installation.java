// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.ForeignText;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.files.DamagedSnapshotException;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Replaces the state by a snapshot, as soon as no view and no stream reads the state. Apply lane only. */
final class Installation {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.Installation");

    private final ReplicaContext context;
    private final Host.Lane lane;
    private final LocalRequests requests;
    private final StateRestore apply;
    private final IntactSnapshots store;
    private final StateCapture capture;
    private final OtherCapture check;

    /** Taken while a snapshot waits until the views are released. No entry and no query may begin meanwhile. */
    private final Holds.Hold waiting;

    Installation(
            TaskContext loop,
            StateRestore apply,
            LocalRequests requests,
            IntactSnapshots store,
            StateCapture capture,
            OtherCapture check) {
        this.store = store;
        this.capture = capture;
        this.check = check;
        context = loop.context();
        this.apply = apply;
        lane = apply.lane();
        this.requests = requests;
        waiting = loop.holds().create("the end of the queries before a fetched snapshot", Holds.Scope.APPLYING);
    }

    /**
     * Restores a fetched snapshot, unless later entries are applied already. Then calls {@code done}, or {@code lost} if the
     * snapshot is damaged. The previous installation must have ended.
     */
    void begin(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        if (apply.views().isPresent()) {
            waiting.set(true);
            check.cancel();
            apply.afterLastView(() -> installLater(snapshot, done, lost));
        } else {
            install(snapshot, done, lost);
        }
    }

    private void installLater(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        lane.execute(() -> install(snapshot, done, lost));
    }

    private void install(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        capture.discardUnwritten();
        if (apply.isEnding() || capture.deferWhileStreaming(() -> installLater(snapshot, done, lost))) {
            return;
        }
        boolean hasWaited = waiting.isTaken();
        waiting.set(false);
        try {
            if (isNeeded(snapshot.meta().index())) {
                restoreNow(snapshot, true);
            }
            context.problems().clear(HealthProblems.Kind.FETCH_FAILS);
            done.accept(snapshot.meta());
            apply.runWaitingWork();
        } catch (DamagedSnapshotException e) {
            String text = "fetches a snapshot again: " + e.getMessage() + ". If this repeats, replace the disk";
            context.problems().report(HealthProblems.Kind.FETCH_FAILS, text);
            LOG.warn("{}: {}", context.name(), text);
            lost.run();
        } catch (Throwable t) {
            // The state may be half the old one and half the new one.
            apply.fail(t);
        }
        if (hasWaited) {
            apply.proceed();
        }
    }

    private boolean isNeeded(long index) {
        return index > apply.appliedIndex() || (index == apply.appliedIndex() && store.isStateDamaged());
    }

    /** Restores the snapshot on the calling thread. Nothing may read the state. */
    void restoreNow(SnapshotStore.Stored snapshot, boolean isFetched) throws IOException {
        // The batch lets the state declare its leases.
        requests.batch(() -> capture.load(snapshot));
        apply.finishRestore(snapshot.meta(), isFetched);
    }
}
