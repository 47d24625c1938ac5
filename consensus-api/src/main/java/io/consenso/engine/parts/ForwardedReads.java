// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Tracks the reads for which a follower asks the leader (Raft dissertation, section 6.4). All reads since the last
 * request share the next one. The first request number is random, so that a reply to an old request, sent before a
 * restart or to a previous leader, does not match a new request.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ForwardedReads {
    private final Outbox<?> outbox;
    private final Map<Long, Asked> asked = new LinkedHashMap<>();
    private List<Long> fresh = new ArrayList<>();
    private long nextRequest;

    private record Asked(List<Long> readIds, long atNanos) {}

    /**
     * Creates an object that is used while one peer is leader.
     *
     * @param outbox receives the granted and refused reads
     * @param firstRequest the number of the first request, chosen at random
     */
    public ForwardedReads(Outbox<?> outbox, long firstRequest) {
        this.outbox = outbox;
        nextRequest = firstRequest;
    }

    /** Adds a read to the next request. */
    public void add(long readId) {
        fresh.add(readId);
    }

    /**
     * Returns the number of the next request, which the caller must send to the leader. Returns empty if no reads are
     * waiting.
     */
    public OptionalLong forward(long nowNanos) {
        if (fresh.isEmpty()) {
            return OptionalLong.empty();
        }
        long request = nextRequest++;
        asked.put(request, new Asked(fresh, nowNanos));
        fresh = new ArrayList<>();
        return OptionalLong.of(request);
    }

    /** Grants the reads of a request with the leader's read index. Ignores unknown and already answered requests. */
    public void granted(long request, long index) {
        Asked answered = asked.remove(request);
        if (answered != null) {
            answered.readIds().forEach(readId -> outbox.grant(readId, index));
        }
    }

    /** Refuses the reads of a request. Ignores unknown and already answered requests. */
    public void refused(long request) {
        Asked answered = asked.remove(request);
        if (answered != null) {
            outbox.refuseReads(answered.readIds());
        }
    }

    /**
     * Refuses the reads of all requests that were sent at {@code askedBeforeNanos} or earlier, because their replies
     * are probably lost.
     */
    public void expire(long askedBeforeNanos) {
        if (asked.isEmpty()) {
            return;
        }
        Iterator<Asked> oldestFirst = asked.values().iterator();
        while (oldestFirst.hasNext()) {
            Asked oldest = oldestFirst.next();
            if (oldest.atNanos() - askedBeforeNanos > 0) {
                return;
            }
            outbox.refuseReads(oldest.readIds());
            oldestFirst.remove();
        }
    }

    /** Refuses all reads. Called when the leader changes. */
    public void refuseAll() {
        asked.values().forEach(waiting -> outbox.refuseReads(waiting.readIds()));
        asked.clear();
        outbox.refuseReads(fresh);
        fresh.clear();
    }
}
