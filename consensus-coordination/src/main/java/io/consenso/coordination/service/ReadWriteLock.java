// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.proto.QueueKind;

/**
 * A lock that either several readers or one writer can hold. Requests are granted in the order of the log, and adjacent
 * readers are granted together. A reader waits behind an earlier writer, so neither readers nor writers starve.
 *
 * <p>Each reader has its own token. The protected resource must remember the largest token of a <em>writer</em> and
 * refuse smaller ones from readers and writers. Readers do not exclude each other.
 */
public final class ReadWriteLock {
    private static final int EVERYTHING = Integer.MAX_VALUE;

    private final FencedLock reader;
    private final FencedLock writer;

    ReadWriteLock(CoordinationClient client, String name) {
        QueueKey key = new QueueKey(QueueKind.READ_WRITE_LOCK, name);
        reader = new FencedLock(client, key, 1, EVERYTHING);
        writer = new FencedLock(client, key, EVERYTHING, EVERYTHING);
    }

    /** Returns the lock for readers. */
    public FencedLock read() {
        return reader;
    }

    /** Returns the lock for writers. */
    public FencedLock write() {
        return writer;
    }
}
