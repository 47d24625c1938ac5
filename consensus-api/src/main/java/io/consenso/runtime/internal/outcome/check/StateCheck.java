// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.check;

import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.apply.Views;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.effects.CommandEffects;
import io.consenso.runtime.internal.effects.StateEffects;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.DigestComparison;
import io.consenso.runtime.internal.snapshot.OtherCapture;
import io.consenso.runtime.internal.wire.CheckProblems;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import java.io.BufferedOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Digests the whole state at the entry of a check. The apply lane only takes a view or a snapshot, and another lane reads
 * it. Only the newest check runs. Apply lane only, unless a method says otherwise.
 */
public final class StateCheck implements StatePart, OtherCapture {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.StateCheck");
    private static final int SHOWN_BYTES = 16;

    private final ReplicaContext context;
    private final ReplicatedState machine;
    private final Optional<Views> views;
    private final @Nullable CommandEffects effects;
    private final StateAccess apply;
    private final DigestComparison comparison;
    private BooleanSupplier otherCapture = () -> false;
    private Runnable released = () -> {};

    /** Whether the entry in progress asks for a check. */
    private boolean isRequested;

    /** Whether that entry is from before the start, when the others may have run another build. */
    private boolean isOld;

    // Guarded by this.
    private Host.@Nullable Lane lane;
    private CompletableFuture<Long> next = new CompletableFuture<>();
    private CheckReply last = CheckReply.getDefaultInstance();
    private boolean isClosed;

    /** The entry of the check that may continue, or 0. */
    private volatile long wanted;

    private volatile boolean holdsSnapshot;

    /** The index of the check that the replay repeats. It is set before the replica starts. */
    private long repeated;

    public StateCheck(TaskContext loop, StateAccess apply, DigestComparison comparison, StateEffects stateEffects) {
        this.comparison = comparison;
        context = loop.context();
        this.apply = apply;
        machine = apply.replication().state();
        views = apply.views();
        effects = stateEffects.ofCommands();
        comparison.setChecks(index -> {
            CheckReply outcome = outcome(index);
            return !outcome.hasDigest() && !outcome.hasProblem();
        });
    }

    @Override
    public void takeTurnsWith(BooleanSupplier isOtherCapturing, Runnable afterRelease) {
        otherCapture = isOtherCapturing;
        released = afterRelease;
    }

    @Override
    public void beforeEntry(Entry entry, EntryCodec.Batch batch) {
        isRequested = batch.isCheck() && apply.replication().style() != Style.WITNESS;
        isOld = isRequested && comparison.outcomes().replay().covers(entry.index(), batch.timeMillis());
    }

    @Override
    public void onApplied(Entry entry, long nowNanos) {
        if (isRequested) {
            isRequested = false;
            begin(entry.index(), isOld, otherCapture.getAsBoolean());
        }
    }

    @Override
    public void onStop(ConsensusException.Halted reason) {
        cancel();
    }

    /** Returns the index of the next check that this replica applies. Any thread. */
    synchronized CompletableFuture<Long> next() {
        return next.copy();
    }

    /** Returns the outcome of the check at this entry. Any thread. */
    synchronized CheckReply outcome(long index) {
        CheckReply.Builder reply = CheckReply.newBuilder().setIndex(index);
        if (last.getIndex() == index) {
            return last;
        } else if (last.getIndex() > index) {
            reply.setProblem("a newer check has begun");
        } else if (apply.position().completedIndex() >= index) {
            reply.setProblem("it has skipped that entry by a snapshot or a restart, or the entry is no check");
        }
        return reply.build();
    }

    @Override
    public boolean holdsSnapshot() {
        return holdsSnapshot;
    }

    /** Lets the newest check that has found a difference run again in the replay, to see whether the state still differs. */
    public void repeatDisputed() {
        repeated = comparison.known().stream()
                .filter(Divergence::isOfState)
                .mapToLong(Divergence::index)
                .max()
                .orElse(0);
    }

    /**
     * Begins a check of the current state, which is at this index. Skips a replayed check, unless {@link
     * #repeatDisputed} has selected it.
     */
    private void begin(long index, boolean isReplayed, boolean isCapturing) {
        if (isReplayed && index != repeated) {
            return;
        }
        wanted = index;
        CompletableFuture<Long> begun;
        Host.Lane digesting;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            last = CheckReply.newBuilder().setIndex(index).build();
            begun = next;
            next = new CompletableFuture<>();
            lane = lane == null ? context.host().lane(context.name() + "-check") : lane;
            digesting = lane;
        }
        boolean hasStream = machine.feature(DiskState.class).isEmpty();
        Task task = new Task(index, hasStream);
        try {
            task.view = views.map(all -> all.acquire(index)).orElse(null);
            if (hasStream && !isCapturing && !holdsSnapshot) {
                task.snapshot = machine.snapshot();
                holdsSnapshot = true;
            }
            if (effects != null) {
                effects.digestible(task.ofEffects::add);
            }
        } catch (Throwable t) {
            // The state is intact. If the replica halted, all would, and again after each restart.
            task.failure = t;
        }
        synchronized (this) {
            // A closed lane would drop the task, and with it the view.
            if (!isClosed) {
                digesting.defer(task);
                begun.complete(index);
                return;
            }
        }
        task.release();
    }

    @Override
    public void cancel() {
        wanted = 0;
    }

    /** Cancels, and waits for the running check. Any thread. */
    public void close() {
        Host.Lane digesting;
        synchronized (this) {
            isClosed = true;
            digesting = lane;
        }
        cancel();
        if (digesting != null) {
            digesting.close();
        }
    }

    private synchronized void finish(CheckReply.Builder outcome) {
        if (last.getIndex() == outcome.getIndex()) {
            last = outcome.build();
        }
    }

    /** Digests one state. It is also the stream into which the state is written. */
    private final class Task extends OutputStream implements Runnable {
        private final long index;
        private final boolean hasStream;
        private final MessageDigest digest = sha256();
        private final List<ReplicatedState.Snapshot> ofEffects = new ArrayList<>();
        private Views.@Nullable Shared view;
        private ReplicatedState.@Nullable Snapshot snapshot;
        private @Nullable Throwable failure;

        Task(long index, boolean hasStream) {
            this.index = index;
            this.hasStream = hasStream;
        }

        @Override
        public void run() {
            CheckReply.Builder outcome = CheckReply.newBuilder().setIndex(index);
            try {
                digest(outcome);
            } catch (Throwable t) {
                outcome.setProblem(wanted == index ? ForeignText.line(context.describe(t)) : "it was interrupted");
                Optional<IOException> error = machine.feature(DiskState.class).flatMap(DiskState::diskError);
                if (wanted == index && error.isPresent()) {
                    apply.reportFault(new IOError(error.get()));
                } else if (wanted == index) {
                    LOG.warn("{}: the check of the state at {} failed", context.name(), index, t);
                }
                finish(outcome);
            } finally {
                release();
            }
        }

        private void digest(CheckReply.Builder outcome) throws Throwable {
            if (failure != null) {
                throw failure;
            }
            OutputStream out = new BufferedOutputStream(this);
            boolean isCanonical = view != null && view.call(state -> state.writeTo(out));
            if (!isCanonical && snapshot == null) {
                finish(outcome.setProblem(
                        hasStream ? CheckProblems.WRITING_SNAPSHOT : "its state machine has no StateView.writeTo"));
                return;
            } else if (!isCanonical && snapshot != null) {
                snapshot.writeTo(out);
            }
            out.flush();
            for (ReplicatedState.Snapshot part : ofEffects) {
                part.writeTo(this);
            }
            // A PrintStream, for example, hides the exception of a write.
            requireWanted();
            byte[] value = digest.digest();
            finish(outcome.setDigest(HexFormat.of().formatHex(value, 0, SHOWN_BYTES)));
            comparison.checked(index, ByteBuffer.wrap(value).getInt(), isCanonical);
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            requireWanted();
            digest.update(bytes, offset, length);
        }

        private void requireWanted() throws IOException {
            if (wanted != index) {
                throw new IOException("the check is cancelled");
            }
        }

        private void release() {
            try {
                ofEffects.forEach(ReplicatedState.Snapshot::release);
                if (snapshot != null) {
                    snapshot.release();
                }
            } catch (Exception e) {
                LOG.warn("{}: a snapshot's release() threw", context.name(), e);
            } finally {
                if (snapshot != null) {
                    holdsSnapshot = false;
                    released.run();
                }
                if (view != null) {
                    view.release();
                }
            }
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
