// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.GroupIdentity;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.HeaderReader;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The change feed of one replica. The apply lane adds events, and readers ask for pages at their own pace, so the feed
 * keeps nothing for a reader but its waiting request. Thread-safe.
 */
public final class Feed {
    /** The precision of the time for which a request waits. */
    private static final long SWEEP_NANOS = Duration.ofMillis(100).toNanos();

    /** For how long a reader may work on a page, and still count as waiting. */
    private static final long READER_NANOS = Duration.ofSeconds(30).toNanos();

    private final ReplicaContext context;
    private final Host.Lane lane;
    private final RetentionBytes retention;
    private final EventStore store;
    private final Ancestors ancestors;
    private final ReadPace pace;
    private final OlderReads reads;

    // Apply lane only.
    private boolean hasChanged;
    private boolean knowsHistory;
    private long expiryMillis;

    // Guarded by this.
    private final Set<Request> waiting = new LinkedHashSet<>();
    private long publishedIndex;
    private long readerUntilNanos;
    private boolean isServing;
    private boolean isSweeping;
    private @Nullable ConsensusException closed;

    /** @param isQueued whether it waits for the disk lane. Each publication would otherwise add it there again */
    private record Request(
            EventPosition from,
            int bytesMax,
            long untilNanos,
            CompletableFuture<FeedPage> page,
            AtomicBoolean isQueued) {}

    /** @param fault halts the replica, on any thread */
    public Feed(ReplicaContext context, Consumer<Throwable> fault) {
        this.context = context;
        lane = context.host().lane(context.name() + "-feed");
        var files = new OverflowFiles(context.storage(), context.group());
        retention = new RetentionBytes(
                context.implied().guaranteedFeedBytes(),
                () -> context.storage().stateDisk().availableBytes(),
                context.node().feeds().disk().open());
        store = new EventStore(
                context.name(),
                context.options(),
                retention,
                context.node().feeds(),
                context.host(),
                lane,
                this::hasReaders,
                files);
        ancestors = new Ancestors(context.identity());
        pace = new ReadPace(context.host()::nanoTime);
        reads = new OlderReads(context, store, pace, lane, fault);
        readerUntilNanos = context.host().nanoTime();
    }

    private synchronized boolean hasReaders() {
        return !waiting.isEmpty() || readerUntilNanos - context.host().nanoTime() > 0;
    }

    /** Adds the events of a command with this log time. Readers get them after {@link #publish}. Apply lane. */
    public void add(long index, int firstOrdinal, List<Bytes> events, long millis) {
        pace.working();
        pace.emitted(store.add(index, firstOrdinal, events, millis));
        hasChanged = true;
    }

    /** Lets readers have the events up to this entry. Call it when queries see the entry. Apply lane. */
    public void publish(long index) {
        store.published(index);
        pace.published();
        if (!knowsHistory && context.identity().get().isPresent()) {
            knowsHistory = true;
            hasChanged = true;
        }
        synchronized (this) {
            publishedIndex = index;
            boolean mustServe = hasChanged && !isServing && !waiting.isEmpty();
            hasChanged = false;
            if (!mustServe) {
                return;
            }
            isServing = true;
        }
        lane.defer(this::serve);
    }

    /** Keeps the older events in these rows, until a snapshot is restored. Apply lane. */
    public void moveTo(ReservedRows rows) {
        store.moveTo(rows);
    }

    EventStore store() {
        return store;
    }

    Backlog backlog() {
        return store.backlog();
    }

    /** Records where the restored history ends, if the replica has applied entries of it after its snapshot. */
    public void backupEndsAt(GroupIdentity logged, long index) {
        ancestors.snapshotEndsAt(logged, index);
    }

    Ancestors ancestors() {
        return ancestors;
    }

    /** Drops the events that have passed the retention at this log time. Apply lane. */
    public void dropExpired(long logMillis) {
        expiryMillis = logMillis;
        dropReleased();
    }

    /** Keeps no events for consumers from now on, because none will run. Apply lane. */
    public void dropBacklog() {
        backlog().disable();
    }

    /** Repeats {@link #dropExpired} within an entry that has changed consumers. Apply lane. */
    void dropReleased() {
        store.dropExpired(expiryMillis);
    }

    /** Reads the free space, and drops the events that have no room. Apply lane. */
    void checkSpace() {
        retention.invalidate();
        dropReleased();
        store.updateFigures();
    }

    /** Returns the size of the kept events. */
    public long bytes() {
        return store.bytes();
    }

    /** Returns the age of the oldest kept event, or 0 if there is none. */
    public long oldestAgeMillis() {
        long now = context.host().wallMillis();
        return now - Math.min(now, store.oldestMillis());
    }

    /**
     * Returns what the events on disk add to the digest of a check. Replicas keep different amounts, and have compared each
     * event when it was emitted. So it writes nothing, unless the rows differ from what was stored. Apply lane.
     */
    public Optional<ReplicatedState.Snapshot> digestible() {
        return store.digestible();
    }

    /** Apply lane. */
    public StoredFeed capture() {
        StoredFeed.Builder stored = store.capture();
        ancestors.capture(stored);
        return stored.build();
    }

    /** Returns what stores and restores the events that precede those of {@link #capture} in a snapshot. */
    public HeaderReader.Events snapshotEvents() {
        return store;
    }

    /**
     * Replaces the events by those of a snapshot. Readers get them after {@link #publish}. Apply lane.
     *
     * @param rows given if the feed is on disk from now on
     */
    public void restore(SnapshotHeader header, long index, @Nullable ReservedRows rows) {
        store.restore(header, index, rows);
        ancestors.restore(header, index);
        reads.clear();
        hasChanged = true;
    }

    /**
     * Returns the events after a position, as soon as there are any, or an empty page at the given time. A page has at
     * most {@code bytesMax} bytes, unless it has only one event. Cancelling the future drops the request.
     * For a position that an earlier history shares with this one, the page is empty and has that position in this history.
     *
     * @param untilNanos {@link Long#MAX_VALUE} to wait until the feed is closed
     */
    public CompletableFuture<FeedPage> read(EventPosition from, int bytesMax, long untilNanos) {
        Request request = new Request(from, bytesMax, untilNanos, new CompletableFuture<>(), new AtomicBoolean());
        synchronized (this) {
            if (closed != null) {
                return CompletableFuture.failedFuture(closed);
            }
            // First, so that no event slips in between the attempt and the wait.
            waiting.add(request);
        }
        var _ = request.page().whenComplete((_, _) -> forget(request));
        answer(request, false);
        if (untilNanos != Long.MAX_VALUE && !request.page().isDone()) {
            armSweep();
        }
        return request.page();
    }

    private synchronized void forget(Request request) {
        waiting.remove(request);
        readerUntilNanos = context.host().nanoTime() + READER_NANOS;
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
        // First, because a replica knows its history before it publishes an event of it.
        long published = published();
        Optional<GroupIdentity> own = context.identity().get();
        Optional<GroupIdentity> foreign =
                own.flatMap(known -> request.from().history().filter(known::differsFrom));
        Place from = Place.of(request.from());
        EventStore.Found found = store.find(from, request.bytesMax());
        OlderEvents older = found.older();
        if (own.isEmpty()
                || (foreign.isPresent() && published < context.identity().backupIndex())) {
            // A restored replica has events before it has a history. The ancestors come with the snapshot.
            complete(request, new FeedPage(Bytes.EMPTY, request.from()), mayBeEmpty);
        } else if (foreign.isPresent()) {
            changeHistory(request, ancestors.sharedEnd(foreign.get()), found.keptFrom());
        } else if (from.isBefore(found.keptFrom())) {
            lose(request, found.keptFrom());
        } else if (older == null || from.index() > published) {
            complete(request, page(request, found.segments(), published), mayBeEmpty);
        } else if (!answerWith(reads.takeAhead(from), request, mayBeEmpty)
                && !request.isQueued().getAndSet(true)) {
            reads.whenDue(from, () -> answerFrom(older, request));
        }
    }

    private synchronized long published() {
        return publishedIndex;
    }

    private void changeHistory(Request request, Optional<Place> sharedEnd, Place keptFrom) {
        Place from = Place.of(request.from());
        if (sharedEnd.isEmpty() || sharedEnd.get().isBefore(from)) {
            lose(request, sharedEnd.orElse(keptFrom));
        } else {
            request.page()
                    .complete(
                            new FeedPage(Bytes.EMPTY, from.in(context.identity().get())));
        }
    }

    private void lose(Request request, Place next) {
        EventPosition oldest = next.in(context.identity().get());
        request.page().completeExceptionally(new EventsLostException(request.from(), oldest));
    }

    private void answerFrom(OlderEvents older, Request request) {
        request.isQueued().set(false);
        if (request.page().isDone()) {
            return;
        }
        boolean mayBeEmpty =
                request.untilNanos() != Long.MAX_VALUE && context.host().nanoTime() - request.untilNanos() >= 0;
        Place from = Place.of(request.from());
        PagesAhead.Rest read = reads.takeOrRead(older, from, request.bytesMax());
        if (read == null || answerWith(read, request, mayBeEmpty)) {
            return;
        }
        Place keptFrom = store.find(from, 0).keptFrom();
        if (from.isBefore(keptFrom)) {
            lose(request, keptFrom);
        } else {
            request.page()
                    .completeExceptionally(new ConsensusException.Overloaded(
                            "the files with these events are missing, or a snapshot replaces them"));
        }
    }

    /** Returns false if there are no parts. */
    private boolean answerWith(PagesAhead.@Nullable Rest read, Request request, boolean mayBeEmpty) {
        if (read == null || read.parts().isEmpty()) {
            return false;
        }
        List<Bytes> segments =
                read.parts().stream().map(OlderEvents.Part::events).toList();
        FeedPage page = page(request, segments, published());
        int firstBytes = segments.getFirst().length();
        if (firstBytes > 2L * request.bytesMax() && firstBytes > 2L * page.length()) {
            // A slice would keep the whole part in memory, once for each reader.
            page = new FeedPage(Bytes.wrap(page.events().toArray()), page.next());
        }
        reads.prepareNext(Place.of(page.next()), read, request.bytesMax());
        complete(request, page, mayBeEmpty);
        return true;
    }

    private static void complete(Request request, FeedPage page, boolean mayBeEmpty) {
        if (mayBeEmpty || !page.isEmpty()) {
            request.page().complete(page);
        }
    }

    private FeedPage page(Request request, List<Bytes> segments, long published) {
        Place from = Place.of(request.from());
        int bytesMax = request.bytesMax();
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
            if (start < end) {
                parts.add(segment.slice(start, end));
            }
            if (end < segment.length()) {
                break;
            }
        }
        // The replica may just have learned that the position is of another history. The next request finds that.
        Optional<GroupIdentity> asked = request.from().history();
        Optional<GroupIdentity> history = context.identity()
                .get()
                .filter(own -> asked.filter(own::differsFrom).isEmpty())
                .or(() -> asked);
        return new FeedPage(parts, next.in(history));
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
        reads.close();
        store.close();
    }
}
