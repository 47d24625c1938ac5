// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.StoredFeed;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The change feed of one replica. The apply lane adds events, and readers ask for pages at their own pace, so the feed
 * keeps nothing for a reader but its waiting request. Thread-safe.
 */
public final class Feed {
    /** The precision of the time for which a request waits. */
    private static final long SWEEP_NANOS = Duration.ofMillis(100).toNanos();

    private final ReplicaContext context;
    private final Host.Lane lane;

    // Guarded by this.
    private final KeptEvents kept;
    private final Set<Request> waiting = new LinkedHashSet<>();
    private long publishedIndex;
    private boolean hasNews;
    private boolean isServing;
    private boolean isSweeping;
    private @Nullable ConsensusException closed;

    private record Request(EventPosition from, int bytesMax, long untilNanos, CompletableFuture<FeedPage> page) {}

    public Feed(ReplicaContext context) {
        this.context = context;
        lane = context.host().lane(context.name() + "-feed");
        kept = new KeptEvents(context.options().feedBytesMax());
    }

    /** Adds the events of a command. Readers get them after {@link #publish}. */
    public synchronized void add(long index, int firstOrdinal, List<Bytes> events) {
        for (int i = 0; i < events.size(); i++) {
            kept.add(index, firstOrdinal + i, events.get(i));
        }
        hasNews = true;
    }

    /** Lets readers have the events up to this entry. Call it when queries see the entry. */
    public void publish(long index) {
        synchronized (this) {
            publishedIndex = index;
            boolean mustServe = hasNews && !isServing && !waiting.isEmpty();
            hasNews = false;
            if (!mustServe) {
                return;
            }
            isServing = true;
        }
        lane.defer(this::serve);
    }

    public synchronized StoredFeed capture() {
        return kept.capture();
    }

    /** Replaces the events by those of a snapshot. Readers get them after {@link #publish}. */
    public synchronized void restore(Optional<StoredFeed> stored, long index) {
        kept.restore(stored, index);
        hasNews = true;
    }

    /**
     * Returns the events after a position, as soon as there are any, or an empty page at the given time. A page has at
     * most {@code bytesMax} bytes, unless it has only one event. Cancelling the future drops the request.
     *
     * @param untilNanos {@link Long#MAX_VALUE} to wait until the feed is closed
     */
    public CompletableFuture<FeedPage> read(EventPosition from, int bytesMax, long untilNanos) {
        Request request = new Request(from, bytesMax, untilNanos, new CompletableFuture<>());
        synchronized (this) {
            if (closed != null) {
                return CompletableFuture.failedFuture(closed);
            }
            // First, so that no event slips in between the attempt and the wait.
            waiting.add(request);
        }
        var unused = request.page().whenComplete((page, failure) -> forget(request));
        answer(request, false);
        if (untilNanos != Long.MAX_VALUE && !request.page().isDone()) {
            armSweep();
        }
        return request.page();
    }

    private synchronized void forget(Request request) {
        waiting.remove(request);
    }

    private void serve() {
        List<Request> requests;
        synchronized (this) {
            isServing = false;
            requests = List.copyOf(waiting);
        }
        requests.forEach(request -> answer(request, false));
    }

    private void armSweep() {
        synchronized (this) {
            if (isSweeping) {
                return;
            }
            isSweeping = true;
        }
        lane.after(SWEEP_NANOS, this::sweep);
    }

    private void sweep() {
        List<Request> timed;
        synchronized (this) {
            isSweeping = false;
            timed = waiting.stream()
                    .filter(request -> request.untilNanos() != Long.MAX_VALUE)
                    .toList();
        }
        long now = context.host().nanoTime();
        for (Request request : timed) {
            if (now - request.untilNanos() >= 0) {
                answer(request, true);
            } else {
                armSweep();
            }
        }
    }

    private void answer(Request request, boolean mayBeEmpty) {
        Place from = Place.of(request.from());
        List<Bytes> segments;
        Place keptFrom;
        long published;
        synchronized (this) {
            segments = kept.from(from, request.bytesMax());
            keptFrom = kept.keptFrom();
            published = publishedIndex;
        }
        Optional<GroupIdentity> own = context.identity().get();
        boolean isForeign = own.isPresent()
                && request.from().history().filter(own.get()::differsFrom).isPresent();
        if (isForeign || from.isBefore(keptFrom)) {
            request.page().completeExceptionally(new EventsLostException(request.from(), keptFrom.in(own)));
            return;
        }
        FeedPage page = page(segments, from, published, request.bytesMax(), own.or(request.from()::history));
        if (mayBeEmpty || !page.events().isEmpty()) {
            request.page().complete(page);
        }
    }

    private static FeedPage page(
            List<Bytes> segments, Place from, long published, int bytesMax, Optional<GroupIdentity> history) {
        List<Bytes> parts = new ArrayList<>();
        Place next = from;
        int bytes = 0;
        for (Bytes segment : segments) {
            EventReader reader = new EventReader(segment);
            int start = 0;
            int end = 0;
            while (reader.hasNext()) {
                reader.next();
                if (reader.isBefore(from)) {
                    start = reader.end();
                } else if (reader.index() > published || (bytes > 0 && bytes + reader.end() - end > bytesMax)) {
                    break;
                } else {
                    bytes += reader.end() - end;
                    next = reader.after();
                }
                end = reader.end();
            }
            parts.add(segment.slice(start, end));
            if (end < segment.length()) {
                break;
            }
        }
        return new FeedPage(parts.size() == 1 ? parts.get(0) : Bytes.concat(parts), next.in(history));
    }

    /** Fails all requests, now and later. */
    public void stop(ConsensusException reason) {
        List<Request> requests;
        synchronized (this) {
            closed = reason;
            requests = List.copyOf(waiting);
        }
        requests.forEach(request -> request.page().completeExceptionally(reason));
    }

    public void close() {
        lane.close();
    }
}
