// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.ForeignText;
import io.consenso.SnapshotMeta;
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
    private static final Logger LOG = ForeignText.logger(Installation.class);

    private final ReplicaContext context;
    private final Host.Lane lane;
    private final LocalRequests requests;
    private final AppliedPosition position;
    private final StateCapture capture;
    private final StateFeatures features;
    private final Events events;
    private boolean isWaiting;

    /** Connects an installation with the other work of the lane. */
    interface Events {
        /** Returns whether the state machine must not be called any more. */
        boolean isEnding();

        /** A fetched snapshot has replaced the state. */
        void restored();

        /** The state is at the fetched snapshot or beyond it, and this is reported. */
        void installed();

        /** Entries may be applied again. */
        void waitEnded();

        /** The replica must halt. */
        void failed(Throwable cause);
    }

    Installation(
            ReplicaContext context,
            Host.Lane lane,
            LocalRequests requests,
            AppliedPosition position,
            StateCapture capture,
            StateFeatures features,
            Events events) {
        this.context = context;
        this.lane = lane;
        this.requests = requests;
        this.position = position;
        this.capture = capture;
        this.features = features;
        this.events = events;
    }

    /** Returns whether a snapshot waits until the views are released. No entry and no query may begin meanwhile. */
    boolean isWaiting() {
        return isWaiting;
    }

    /** Begins what {@link ApplyLane#restore} describes. The previous installation must have ended. */
    void begin(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        if (features.hasViews()) {
            isWaiting = true;
            features.afterLastView(() -> installLater(snapshot, done, lost));
        } else {
            install(snapshot, done, lost);
        }
    }

    private void installLater(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        lane.execute(() -> install(snapshot, done, lost));
    }

    private void install(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        capture.discardUnwritten();
        if (events.isEnding() || capture.deferWhileStreaming(() -> installLater(snapshot, done, lost))) {
            return;
        }
        boolean hasWaited = isWaiting;
        isWaiting = false;
        try {
            if (isNeeded(snapshot.meta().index())) {
                restoreNow(snapshot);
                events.restored();
            }
            context.problems().clear(HealthProblems.Kind.FETCH_FAILS);
            done.accept(snapshot.meta());
            events.installed();
        } catch (DamagedSnapshotException e) {
            String text = "fetches a snapshot again: " + e.getMessage() + ". If this repeats, replace the disk";
            context.problems().report(HealthProblems.Kind.FETCH_FAILS, text);
            LOG.warn("{}: {}", context.name(), text);
            lost.run();
        } catch (Throwable t) {
            // The state may be half the old one and half the new one.
            events.failed(t);
        }
        if (hasWaited) {
            events.waitEnded();
        }
    }

    private boolean isNeeded(long index) {
        return index > position.index() || (index == position.index() && capture.isStateDamaged());
    }

    /** Restores the snapshot on the calling thread. Nothing may read the state. */
    void restoreNow(SnapshotStore.Stored snapshot) throws IOException {
        // The batch lets the state declare its leases.
        requests.batch(() -> capture.restore(snapshot));
        position.reach(snapshot.meta().index(), snapshot.meta().epoch());
        features.digest().reached(position.index(), context.node().host().nanoTime());
        features.publish(position.index());
    }
}
