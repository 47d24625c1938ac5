// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

/**
 * Limits the number and the bytes of the calls of remote clients that are in progress. Any thread.
 *
 * <p>A remote query of up to 256 bytes counts as no bytes, and a longer one counts twice. The calls of {@code Admin}
 * have the same limit on bytes.
 */
final class CallLimit {
    /** Requests up to this length are limited only by their number, like the queries of the replica's own process. */
    private static final int SHORT_REQUEST_BYTES = 256;

    private final int callsMax;
    private final long bytesMax;
    private int calls;
    private long bytes;

    CallLimit(int callsMax, long bytesMax) {
        this.callsMax = callsMax;
        this.bytesMax = bytesMax;
    }

    /** Counts a request of this length. Returns false if a limit is reached. */
    synchronized boolean tryAcquire(int requestBytes) {
        long held = heldBytes(requestBytes);
        if (calls >= callsMax || (held > 0 && bytes >= bytesMax)) {
            return false;
        }
        calls++;
        bytes += held;
        return true;
    }

    synchronized void release(int requestBytes) {
        calls--;
        bytes -= heldBytes(requestBytes);
    }

    /** A call holds the request and a copy of its content. */
    private static long heldBytes(int requestBytes) {
        return requestBytes <= SHORT_REQUEST_BYTES ? 0 : 2L * requestBytes;
    }
}
