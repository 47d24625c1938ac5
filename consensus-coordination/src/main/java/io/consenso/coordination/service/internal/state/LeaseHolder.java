// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A client that holds or waits for something, in the replicated state. Its requests are sorted. When the client
 * expires, the next requests receive their tokens in this order, which must be the same on a replica that has restored
 * a snapshot.
 */
public final class LeaseHolder {
    private final long client;
    private final Map<QueueKey, Set<RequestId>> requests = new TreeMap<>();
    private long ttlMillis;
    private long lastHeard;

    LeaseHolder(long client, long ttlMillis, long lastHeard) {
        this.client = client;
        this.ttlMillis = ttlMillis;
        this.lastHeard = lastHeard;
    }

    public long client() {
        return client;
    }

    /** Returns the duration of the lease. */
    public long ttlMillis() {
        return ttlMillis;
    }

    /** Returns the index of the log entry with the latest command of the client. See also {@link Format1}. */
    public long lastHeard() {
        return lastHeard;
    }

    void add(QueueKey queue, RequestId request) {
        requests.computeIfAbsent(queue, _ -> new TreeSet<>()).add(request);
    }

    void remove(QueueKey queue, RequestId request) {
        requests.computeIfPresent(queue, (_, all) -> all.remove(request) && all.isEmpty() ? null : all);
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Returns the queues that contain requests of the client, as a copy. */
    List<QueueKey> queues() {
        return List.copyOf(requests.keySet());
    }

    /** Returns the requests of the client in this queue, as a copy. */
    List<RequestId> requests(QueueKey queue) {
        return List.copyOf(requests.getOrDefault(queue, Set.of()));
    }

    void heardAt(long index) {
        lastHeard = index;
    }

    void liveAtLeast(long millis) {
        ttlMillis = Math.max(ttlMillis, millis);
    }
}
