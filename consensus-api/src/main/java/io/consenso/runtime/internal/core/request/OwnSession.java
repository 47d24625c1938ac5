// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.runtime.proto.OpenSession;
import java.time.Duration;

/**
 * The session for this replica's proposals. It is requested when the first command is waiting, and again after it has
 * expired. A nonce identifies the request until an id is assigned through the log. Thread-safe, because the loop lane
 * and the apply lane use it.
 */
public final class OwnSession {
    private static final long ASK_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private final long nonceHigh;
    private final long ttlMillis;
    private long nonceLow = 1;
    private volatile long id;
    private boolean asked;
    private long askedAtNanos;

    OwnSession(long nonceHigh, long ttlMillis) {
        this.nonceHigh = nonceHigh;
        this.ttlMillis = ttlMillis;
    }

    /** Returns the id, or 0 if no session is open. */
    public long id() {
        return id;
    }

    /**
     * Returns whether the caller must send a request to open a session, because none was sent or the last one may be
     * lost. If so, the request counts as sent now.
     */
    synchronized boolean mustAsk(long nowNanos) {
        boolean must = id == 0 && (!asked || nowNanos - askedAtNanos >= ASK_AGAIN_NANOS);
        if (must) {
            asked = true;
            askedAtNanos = nowNanos;
        }
        return must;
    }

    synchronized OpenSession request() {
        return OpenSession.newBuilder()
                .setNonceHigh(nonceHigh)
                .setNonceLow(nonceLow)
                .setTtlMillis(ttlMillis)
                .build();
    }

    /** Allows a new request immediately, because the last one may be lost. */
    synchronized void askAgain() {
        asked = false;
    }

    /**
     * Reports that a session was opened. Returns whether it is the session of this replica and its id was not known
     * before.
     */
    public synchronized boolean opened(OpenSession request, long newId) {
        if (id != 0 || request.getNonceHigh() != nonceHigh || request.getNonceLow() != nonceLow) {
            return false;
        }
        id = newId;
        return true;
    }

    /**
     * Reports that a session has expired. Returns whether it was the session of this replica. If so, the next request
     * uses a new nonce.
     */
    public synchronized boolean expired(long expiredId) {
        if (id == 0 || id != expiredId) {
            return false;
        }
        id = 0;
        asked = false;
        nonceLow++;
        return true;
    }
}
