// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.examples.etcd.store.History;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.TableView;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves all streams of a member in rounds, each on one view. A read waits for the next log entry. Thread-safe. */
public final class Watches {
    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);
    private static final Duration WAIT_MAX = Duration.ofDays(365);

    private final Replica replica;
    private final EtcdStore store;
    private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();

    /** The calls of {@link #wake} that no round has followed. A round runs or waits while it is not 0. */
    private final AtomicInteger wakes = new AtomicInteger();

    private final AtomicBoolean awaitsEntry = new AtomicBoolean();
    private volatile long servedIndex;

    /** The applied index at the end of the last round. The streams need a view that is not older than their requests. */
    private long indexMin;

    /** Serves watches until the replica stops. The store is its state machine. */
    public Watches(Replica replica, EtcdStore store) {
        this.store = store;
        this.replica = replica;
    }

    /** Adds a stream. Close it when its client is gone. */
    public WatchStream open(WatchStream.Output output) {
        WatchStream stream = new WatchStream(this, output);
        streams.add(stream);
        return stream;
    }

    /** See {@link EtcdStore#markRevision}. */
    LongSupplier markRevision() {
        return store.markRevision();
    }

    void remove(WatchStream stream) {
        streams.remove(stream);
    }

    /** Lets each watcher report its progress, if it wants that and has sent nothing since the last call. */
    public void notifyProgress() {
        streams.forEach(WatchStream::notifyProgress);
        wake();
    }

    /** Starts a round soon. Call it when a stream has room again, and about once a second: the replica may refuse one. */
    public void wake() {
        if (!streams.isEmpty() && wakes.getAndIncrement() == 0) {
            startRound();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the outcome
    private void startRound() {
        int seen = wakes.get();
        replica.read(TableView.class, ReadMode.LOCAL, this::serve).whenComplete((isBehind, failure) -> {
            if (failure != null) {
                wakes.set(0);
            } else if (isBehind || wakes.addAndGet(-seen) > 0) {
                startRound();
            } else {
                awaitEntry();
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the outcome
    private void awaitEntry() {
        if (streams.isEmpty() || awaitsEntry.getAndSet(true)) {
            return;
        }
        ReadMode next = ReadMode.atLeast(servedIndex + 1).withTimeout(WAIT_MAX);
        replica.read(TableView.class, next, this::serve).whenComplete((isBehind, failure) -> {
            awaitsEntry.set(false);
            if (failure instanceof ConsensusException.Halted) {
                streams.forEach(stream -> stream.fail(failure));
            } else if (failure == null && isBehind) {
                wake();
            } else if (failure == null) {
                awaitEntry();
            }
        });
    }

    /** Returns whether a further round is needed. Reads overlap, so a view can be too old. */
    private synchronized boolean serve(TableView view) {
        if (view.index() < indexMin) {
            return true;
        }
        // A round may read much for many streams, but keeps only a few batches.
        Round round = new Round(new History(view.streaming()));
        boolean isBehind = false;
        for (WatchStream stream : streams) {
            try {
                isBehind |= stream.serve(round);
            } catch (RuntimeException e) {
                LOG.warn("ending a stream of watches", e);
                stream.fail(e);
            }
        }
        servedIndex = view.index();
        indexMin = replica.position().index();
        return isBehind;
    }
}
