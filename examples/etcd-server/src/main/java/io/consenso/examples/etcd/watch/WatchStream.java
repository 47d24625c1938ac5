// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import io.consenso.examples.etcd.store.History;
import io.consenso.examples.etcd.store.KeyRange;
import io.consenso.examples.etcd.store.NewerFields;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/** The watchers of one call of {@code Watch}. Its public methods are thread-safe; the rounds do all else. */
public final class WatchStream {
    /** The connection to a client. */
    public interface Output {
        /** Returns whether the client reads. If not, call {@link Watches#wake} when it does again. */
        boolean isReady();

        /** Sends a response, whose header has only the revision. */
        void send(WatchResponse.Builder response);

        /** Tells that another request may be received. Called once for each request. */
        void handled();

        /** Ends the stream with an error. */
        void fail(Throwable cause);
    }

    /**
     * A request that waits for a round.
     *
     * @param arrival see {@link Watches#markRevision}
     * @param delaysNext whether {@link Output#handled} waits for that round
     */
    private record Received(WatchRequest request, LongSupplier arrival, boolean delaysNext) {}

    private static final int WATCHERS_MAX = 100_000;

    /** So many small requests are received at once. A write could overtake those that stay in the connection. */
    private static final int BURST_MAX = 1_000;

    private static final int SMALL_BYTES_MAX = 1 << 10;

    /** The id in a response to the whole stream, and in a refusal. */
    private static final long NO_WATCHER = -1;

    private final Watches watches;
    private final Output output;
    private final Queue<Received> requests = new ConcurrentLinkedQueue<>();

    /** The watchers, in the order in which they get their turn. */
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();

    /**
     * The requests that are older than the view of the next round. Only these are handled in it, or a watch from now on
     * could get a write that was answered before.
     */
    private int olderRequests;

    /** As in etcd, also a compacted watcher keeps its id until the client cancels it. */
    private final Set<Long> ids = new HashSet<>();

    private volatile boolean isProgressDue;
    private long progressRequests;
    private long nextId;

    WatchStream(Watches watches, Output output) {
        this.watches = watches;
        this.output = output;
    }

    /** Queues a request of the client. A watch without a start revision gets every write from now on. */
    public void receive(WatchRequest request) {
        boolean delaysNext = request.getSerializedSize() > SMALL_BYTES_MAX || requests.size() >= BURST_MAX;
        requests.add(new Received(request, watches.markRevision(), delaysNext));
        if (!delaysNext) {
            output.handled();
        }
        watches.wake();
    }

    /** Ends all watchers without a response. */
    public void close() {
        watches.remove(this);
    }

    void fail(Throwable cause) {
        close();
        output.fail(cause);
    }

    void notifyProgress() {
        isProgressDue = true;
    }

    /** Gives each watcher a turn while the client reads. Returns whether a further round would find work. */
    boolean serve(Round round) {
        if (isProgressDue) {
            isProgressDue = false;
            watchers.values().forEach(Watcher::notifyProgress);
        }
        for (; olderRequests > 0 && output.isReady() && !isInFragments(); olderRequests--) {
            Received received = requests.remove();
            handle(received, round.history);
            if (received.delaysNext()) {
                output.handled();
            }
        }
        boolean isBehind = advance(round);
        answerProgress(round.history);
        olderRequests = requests.size();
        return (isBehind || (olderRequests > 0 && !isInFragments())) && output.isReady();
    }

    /** Returns whether a watcher may have more to send. */
    private boolean advance(Round round) {
        boolean isBehind = false;
        int readsMax = round.reads() + Round.BATCHES_MAX;
        int turns = watchers.size();
        for (; turns > 0 && round.reads() < readsMax && output.isReady(); turns--) {
            Watcher watcher = first();
            boolean continues = watcher.advance(round);
            isBehind |= continues && watcher.isBehind(round.history);
            if (continues && watcher.keepsTurn(watchers.size())) {
                return isBehind;
            }
            watchers.remove(watcher.id);
            if (continues) {
                watchers.put(watcher.id, watcher);
            }
        }
        return isBehind || turns > 0;
    }

    private boolean isInFragments() {
        return !watchers.isEmpty() && first().isInFragments();
    }

    private Watcher first() {
        return watchers.values().iterator().next();
    }

    private void handle(Received received, History history) {
        WatchRequest request = received.request();
        if (request.hasCreateRequest()) {
            create(request.getCreateRequest(), Math.min(received.arrival().getAsLong(), history.revision()));
        } else if (request.hasProgressRequest()) {
            progressRequests++;
        } else if (request.hasCancelRequest()
                && ids.remove(request.getCancelRequest().getWatchId())) {
            watchers.remove(request.getCancelRequest().getWatchId());
            output.send(Watcher.response(request.getCancelRequest().getWatchId(), history.revision())
                    .setCanceled(true));
        }
    }

    private void create(WatchCreateRequest request, long revision) {
        long id = NewerFields.watchId(request);
        Optional<String> refusal = refusal(request, id);
        if (refusal.isPresent()) {
            output.send(Watcher.response(NO_WATCHER, revision)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason(refusal.get()));
            return;
        }
        if (id == 0) {
            do {
                id = nextId++;
            } while (ids.contains(id));
        }
        ids.add(id);
        watchers.put(id, new Watcher(id, request, revision, output));
        output.send(Watcher.response(id, revision).setCreated(true));
    }

    private Optional<String> refusal(WatchCreateRequest request, long id) {
        if (new KeyRange(request.getKey(), request.getRangeEnd()).isEmpty()) {
            return Optional.of("mvcc: watcher range is empty");
        } else if (id != 0 && ids.contains(id)) {
            return Optional.of("mvcc: duplicate watch ID provided on the WatchStream");
        }
        return ids.size() < WATCHERS_MAX ? Optional.empty() : Optional.of("too many watchers on this stream");
    }

    /** The response speaks for all watchers, so it waits until each is current. */
    private void answerProgress(History history) {
        if (progressRequests > 0 && watchers.values().stream().allMatch(watcher -> watcher.isCurrent(history))) {
            for (; progressRequests > 0 && output.isReady(); progressRequests--) {
                output.send(Watcher.response(NO_WATCHER, history.revision()));
            }
        }
    }
}
