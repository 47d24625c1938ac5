// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CheckProblems;
import io.consenso.runtime.proto.CheckReply;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Digests the whole state at the entry of a check. The apply lane only takes a view or a snapshot, and another lane reads
 * it. Only the newest check runs. Apply lane only, unless a method says otherwise.
 */
public final class StateCheck {
    private static final Logger LOG = ForeignText.logger(StateCheck.class);
    private static final int SHOWN_BYTES = 16;

    private final ReplicaContext context;
    private final ReplicatedState machine;
    private final Optional<Views> views;
    private final @Nullable CommandEffects effects;
    private final Events events;

    // Guarded by this.
    private Host.@Nullable Lane lane;
    private CompletableFuture<Long> next = new CompletableFuture<>();
    private CheckReply last = CheckReply.getDefaultInstance();
    private boolean isClosed;

    /** The entry of the check that may continue, or 0. */
    private volatile long wanted;

    private volatile boolean holdsSnapshot;
    private volatile long repeated;

    /** No check up to this entry will begin any more. */
    private volatile long passedIndex;

    /** Receives the outcomes of checks, on any thread. */
    interface Events {
        /**
         * The whole state has this digest.
         *
         * @param isCanonical whether the bytes were those of a view, and not those of a snapshot
         */
        void digested(long index, int digest, boolean isCanonical);

        /** The state machine may be asked for a snapshot again. */
        void released();

        void fault(Throwable cause);
    }

    StateCheck(
            ReplicaContext context,
            ReplicatedState machine,
            Optional<Views> views,
            @Nullable CommandEffects effects,
            Events events) {
        this.context = context;
        this.machine = machine;
        this.views = views;
        this.effects = effects;
        this.events = events;
    }

    /** Returns the index of the next check that this replica applies. Any thread. */
    public synchronized CompletableFuture<Long> next() {
        return next.copy();
    }

    /** Returns the outcome of the check at this entry. Any thread. */
    public synchronized CheckReply outcome(long index) {
        CheckReply.Builder reply = CheckReply.newBuilder().setIndex(index);
        if (last.getIndex() == index) {
            return last;
        } else if (last.getIndex() > index) {
            reply.setProblem("a newer check has begun");
        } else if (passedIndex >= index) {
            reply.setProblem("it has skipped that entry by a snapshot or a restart, or the entry is no check");
        }
        return reply.build();
    }

    /** Records that the state is at this entry, after a check in it has begun. */
    void passed(long index) {
        passedIndex = index;
    }

    /** Returns whether a check reads a snapshot. A state machine need not support two at a time. */
    boolean holdsSnapshot() {
        return holdsSnapshot;
    }

    /** Lets the check at this entry run again in a replay, to see whether the state still differs. Any thread. */
    public void repeat(long index) {
        repeated = index;
    }

    /** Begins a check of the current state, which is at this index. Skips an old one, unless it is to be repeated. */
    void begin(long index, boolean isReplayed, boolean isCapturing) {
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

    /** Ends the running check soon. Any thread. */
    void cancel() {
        wanted = 0;
    }

    /** Cancels, and waits for the running check. Any thread. */
    void close() {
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
                outcome.setProblem(wanted == index ? ForeignText.line(t.toString()) : "it was interrupted");
                Optional<IOException> error = machine.feature(DiskState.class).flatMap(DiskState::diskError);
                if (wanted == index && error.isPresent()) {
                    events.fault(new IOError(error.get()));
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
            events.digested(index, ByteBuffer.wrap(value).getInt(), isCanonical);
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
                    events.released();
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
