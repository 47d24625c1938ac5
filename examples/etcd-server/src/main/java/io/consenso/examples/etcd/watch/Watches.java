// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.ReadMode;
import io.consenso.examples.etcd.store.History;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.TableView;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves all streams of a member in rounds. Each round reads one view, and the feed starts the next. Thread-safe. */
public final class Watches {
    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private final Replica replica;
    private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();

    /** The calls of {@link #wake} that no round has followed. A round runs or waits while it is not 0. */
    private final AtomicInteger wakes = new AtomicInteger();

    private Watches(Replica replica) {
        this.replica = replica;
    }

    /** Serves watches until the replica stops. */
    public static Watches start(Replica replica) {
        Watches watches = new Watches(replica);
        watches.listen(EventPosition.FIRST);
        return watches;
    }

    /** Adds a stream. Close it when its client is gone. */
    public WatchStream open(WatchStream.Output output) {
        WatchStream stream = new WatchStream(this, output);
        streams.add(stream);
        return stream;
    }

    void remove(WatchStream stream) {
        streams.remove(stream);
    }

    /** Lets each watcher report its progress, if it wants that and has sent nothing since the last call. */
    public void notifyProgress() {
        streams.forEach(WatchStream::notifyProgress);
        wake();
    }

    /**
     * Starts a round soon. Call it when a stream has room again, and about once a second: the replica may refuse a round,
     * and the feed does not tell of a compaction.
     */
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
            }
        });
    }

    /** A read can run on after its deadline, so two may overlap. An older view then has nothing new for a watcher. */
    private synchronized boolean serve(TableView view) {
        Round round = new Round(new History(view));
        boolean isBehind = false;
        for (WatchStream stream : streams) {
            try {
                isBehind |= stream.serve(round);
            } catch (RuntimeException e) {
                LOG.warn("ending a stream of watches", e);
                stream.fail(e);
            }
        }
        return isBehind;
    }

    private void listen(EventPosition from) {
        replica.events(from).subscribe(new Flow.Subscriber<FeedEvent<Bytes>>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(FeedEvent<Bytes> event) {
                wake();
            }

            @Override
            public void onError(Throwable failure) {
                if (failure instanceof EventsLostException lost) {
                    listen(lost.oldest());
                    wake();
                } else {
                    streams.forEach(stream -> stream.fail(failure));
                }
            }

            @Override
            public void onComplete() {}
        });
    }
}
