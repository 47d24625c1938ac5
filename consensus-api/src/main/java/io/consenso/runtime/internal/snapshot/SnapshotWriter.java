// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.UserData;
import io.consenso.runtime.internal.files.CapturedDirectory;
import io.consenso.runtime.internal.files.CapturedDirectory.HeaderWriter;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Writes captured states to the store. This runs on the lane that also writes fetched snapshots, so the apply lane does
 * not wait. If writing fails, the snapshot is discarded and a new one is taken after a pause.
 *
 * <p>The pause doubles with each failure, from 10 s to 10 minutes. It also follows a failure to capture the state.
 */
public final class SnapshotWriter {
    private static final Logger LOG = ForeignText.logger(SnapshotWriter.class);
    private static final int BUFFER_BYTES = 8 << 10;

    private final String name;
    private final IntactSnapshots store;
    private final Host.Lane lane;
    private final Callbacks callbacks;
    private final HealthProblems problems;
    private final BooleanSupplier mayReplace;
    private final AtomicLong steps = new AtomicLong();
    private volatile boolean abandonsAll;
    private volatile boolean abandonsPeriodic;
    private volatile CompletableFuture<?> periodicEnded = CompletableFuture.completedFuture(true);

    /** Describes the snapshot in progress. Used by the lane only. */
    private boolean isPeriodic;

    /** What a snapshot contains besides the state machine. */
    record Header(SnapshotHeader fields, HeaderWriter writer) {}

    SnapshotWriter(ReplicaContext context, IntactSnapshots store, Host.Lane lane, BooleanSupplier mayReplace) {
        this.mayReplace = mayReplace;
        name = context.name();
        this.store = store;
        this.lane = lane;
        callbacks = context.callbacks();
        problems = context.problems();
    }

    /** Returns the cause and the remedy of a failed snapshot. */
    public static String explain(Throwable failure) {
        return "cannot take a snapshot, so the log grows (" + UserData.describe(failure)
                + "). Give the node more space or memory, or correct"
                + " snapshot() of the state machine; the log has the stack trace";
    }

    /**
     * Writes a snapshot.
     *
     * <p>If a newer snapshot was fetched in the meantime, this one is discarded. Neither is then passed to
     * {@code onStored}, because the fetched one is reported after it is restored.
     *
     * @param checkpoints completed with the newest snapshot after this one is written; failed if writing fails
     * @param hasCaller whether it was asked for by {@code checkpoint()}; all other snapshots count as periodic
     * @param onStored called before the checkpoints are completed, if this snapshot was stored
     * @param onFinished called last, with this or a newer snapshot if it is durable
     */
    void write(
            SnapshotMeta meta,
            Header header,
            ReplicatedState.Snapshot state,
            List<CompletableFuture<SnapshotMeta>> checkpoints,
            boolean hasCaller,
            Consumer<SnapshotMeta> onStored,
            Consumer<Optional<SnapshotStore.Stored>> onFinished) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        if (!hasCaller) {
            periodicEnded = ended;
        }
        lane.execute(() -> {
            isPeriodic = !hasCaller;
            Optional<SnapshotStore.Stored> durable = Optional.empty();
            try {
                if (writeNow(meta, header, state)) {
                    onStored.accept(meta);
                }
                durable = store.latest();
                SnapshotMeta newest = durable.orElseThrow().meta();
                problems.clear(HealthProblems.Kind.SNAPSHOT_FAILS);
                checkpoints.forEach(future -> callbacks.complete(() -> future.complete(newest)));
            } catch (Throwable t) {
                boolean isEmpty = t instanceof NonEmptySnapshot.EmptyException;
                if (isEmpty) {
                    LOG.info("{}: stops without a snapshot, because the state machine has written nothing", name);
                } else if (!isAbandoned()) {
                    LOG.warn("{}: writing the snapshot at {} failed; retrying later", name, meta.index(), t);
                    problems.report(HealthProblems.Kind.SNAPSHOT_FAILS, explain(t));
                }
                Throwable failure = isAbandoned() || isEmpty ? ReplicaContext.closedFault() : t;
                checkpoints.forEach(future -> callbacks.fail(future, failure));
            } finally {
                header.writer().close();
                release(state);
                store.tidyLater(lane);
                onFinished.accept(durable);
                ended.complete(true);
            }
        });
    }

    /** Ends the snapshot in progress at its next buffer or file, and discards it. For a replica that closes. Any thread. */
    public void abandon() {
        abandonsAll = true;
    }

    /** Abandons the current and all later snapshots, except those that a caller has asked for. Any thread. */
    public void abandonPeriodic() {
        abandonsPeriodic = true;
    }

    /** Returns a future that is done unless a periodic snapshot is being written. Any thread. */
    public CompletableFuture<?> periodicEnded() {
        return periodicEnded;
    }

    /** Returns a number that rises with each buffer or file of a snapshot. Any thread. */
    public long progress() {
        return steps.get();
    }

    private boolean isAbandoned() {
        return abandonsAll || (abandonsPeriodic && isPeriodic);
    }

    private void requireWanted() throws IOException {
        steps.incrementAndGet();
        if (isAbandoned()) {
            throw new IOException("the snapshot is abandoned, because the replica closes");
        } else if (!mayReplace.getAsBoolean()) {
            // The seals for the last entries arrive after the capture.
            throw new IOException("the results of this replica differ from the acknowledged ones");
        }
    }

    private OutputStream whileWanted(OutputStream target) {
        return new FilterOutputStream(target) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                requireWanted();
                out.write(bytes, offset, length);
            }
        };
    }

    private boolean writeNow(SnapshotMeta meta, Header header, ReplicatedState.Snapshot state) throws IOException {
        requireWanted();
        if (state instanceof CapturedDirectory directory) {
            boolean isNeeded = isNewest(meta);
            if (isNeeded) {
                directory.commit(meta, header.fields(), header.writer(), this::requireWanted);
            }
            return isNeeded;
        }
        try (SnapshotStore.Writing writing = store.create(meta)) {
            OutputStream out = new BufferedOutputStream(whileWanted(writing.out()), BUFFER_BYTES);
            header.writer().writeHeader(header.fields(), out);
            SnapshotCodec.writeState(header.fields(), state, out);
            out.flush();
            // A PrintStream, for example, hides the exception of a write.
            requireWanted();
            boolean isNewest = isNewest(meta);
            if (isNewest) {
                writing.commit();
            }
            return isNewest;
        }
    }

    /**
     * Returns whether no newer snapshot was fetched in the meantime. A newer one must not be replaced, because the log
     * before it may already be deleted. A stored snapshot with the same index is replaced, because it may be damaged.
     */
    private boolean isNewest(SnapshotMeta meta) {
        return store.latest()
                .map(newest -> newest.meta().index() <= meta.index())
                .orElse(true);
    }

    private void release(ReplicatedState.Snapshot state) {
        try {
            state.release();
        } catch (Exception e) {
            LOG.warn("{}: a snapshot's release() threw", name, e);
        }
    }
}
