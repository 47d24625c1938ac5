// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The requests and the grants of one process. Reports every outcome to the observer. */
final class LocalRequests {
    private final PeerId self;
    private final long holdMaxNanos;
    private final MutexObserver observer;
    // The waiting requests by resource, in the order of their arrival.
    private final Map<String, ArrayDeque<Request>> waiting = new LinkedHashMap<>();
    private final HeldGrants held = new HeldGrants();

    LocalRequests(PeerId self, Duration holdMax, MutexObserver observer) {
        this.self = self;
        holdMaxNanos = holdMax.toNanos();
        this.observer = observer;
    }

    void add(Request request) {
        waiting.computeIfAbsent(request.resource(), _ -> new ArrayDeque<>()).add(request);
    }

    /** Returns the resources with waiting requests, as a copy. */
    Set<String> waitingFor() {
        return Set.copyOf(waiting.keySet());
    }

    /** Returns the request that is granted next. */
    Optional<Request> first(String resource) {
        return Optional.ofNullable(waiting.get(resource)).map(ArrayDeque::peek);
    }

    boolean holdsAny() {
        return !held.isEmpty();
    }

    boolean holds(String resource) {
        return held.contains(resource);
    }

    /** Grants the resource to its first waiting request. */
    void grantFirst(long now, String resource, long token) {
        Request request = first(resource).orElseThrow();
        remove(request);
        MutexGrant grant = new MutexGrant(resource, self, token);
        long until = now + holdMaxNanos;
        held.add(new HeldGrants.Held(request, grant, until));
        observer.granted(request, grant, until);
    }

    /** Returns false if the grant was not held. */
    boolean release(MutexGrant grant) {
        return held.remove(grant).isPresent();
    }

    /** Returns the grants that have expired. The caller must {@linkplain #lose lose} and release them. */
    List<MutexGrant> expired(long now) {
        return held.expired(now).stream().map(HeldGrants.Held::grant).toList();
    }

    /** Reports that the grant has expired. Call this before the release, which may grant the next request at once. */
    void lose(MutexGrant grant) {
        observer.lost(grant);
    }

    /** Removes and returns the requests whose deadline has passed. The caller must fail them. */
    List<Request> pollLate(long now) {
        List<Request> late =
                allWaiting().filter(request -> request.deadlineNanos() <= now).toList();
        late.forEach(this::remove);
        return late;
    }

    /** Reports that the deadline of a request has passed. */
    void timeOut(Request request, String reason) {
        observer.failed(request, new MutexException.TimedOut(reason));
    }

    /** Fails all waiting requests. */
    void close() {
        allWaiting().forEach(request -> observer.failed(request, new MutexException.Unavailable("closed")));
    }

    /** Returns the time of the next deadline or expiry. */
    long wakeAtNanos() {
        return allWaiting().mapToLong(Request::deadlineNanos).reduce(held.wakeAtNanos(), Math::min);
    }

    private Stream<Request> allWaiting() {
        return waiting.values().stream().flatMap(Collection::stream);
    }

    private void remove(Request request) {
        waiting.computeIfPresent(request.resource(), (_, queue) -> {
            queue.remove(request);
            return queue.isEmpty() ? null : queue;
        });
    }
}
