// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The limits of a {@link Client}.
 *
 * @param requestTimeout how long the client tries a command or a query
 * @param sessionTtl how long the group keeps the session of a client that sends no commands
 * @param pendingMax how many requests may wait for an answer; further ones are refused
 * @param pendingBytesMax the maximum size of these requests together
 */
public record ClientOptions(Duration requestTimeout, Duration sessionTtl, int pendingMax, long pendingBytesMax) {
    /** Throws {@link IllegalArgumentException} unless all values are positive. */
    public ClientOptions {
        if (TimeUnit.MILLISECONDS.convert(requestTimeout) <= 0
                || TimeUnit.MILLISECONDS.convert(sessionTtl) <= 0
                || pendingMax <= 0
                || pendingBytesMax <= 0) {
            throw new IllegalArgumentException("the times and limits of a client must be positive");
        }
    }

    /** Returns a timeout of 10 s, sessions of one hour, and at most 4,096 requests of 16 MiB. */
    public static ClientOptions defaults() {
        return new ClientOptions(Duration.ofSeconds(10), Duration.ofHours(1), 4_096, 16L << 20);
    }

    /** Returns a copy with this timeout. */
    public ClientOptions withRequestTimeout(Duration timeout) {
        return new ClientOptions(timeout, sessionTtl, pendingMax, pendingBytesMax);
    }

    /** Returns a copy with this lifetime of the session. */
    public ClientOptions withSessionTtl(Duration ttl) {
        return new ClientOptions(requestTimeout, ttl, pendingMax, pendingBytesMax);
    }

    /** Returns a copy with these limits. */
    public ClientOptions withPendingMax(int requests, long bytes) {
        return new ClientOptions(requestTimeout, sessionTtl, requests, bytes);
    }
}
