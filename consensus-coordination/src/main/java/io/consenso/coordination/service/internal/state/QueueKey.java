// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.coordination.service.proto.QueueKind;
import java.util.Comparator;

/** Identifies a queue. A lock and a semaphore with the same name have different queues. */
public record QueueKey(QueueKind kind, String name) implements Comparable<QueueKey> {
    private static final Comparator<QueueKey> ORDER =
            Comparator.comparing(QueueKey::kind).thenComparing(QueueKey::name);

    @Override
    public int compareTo(QueueKey other) {
        return ORDER.compare(this, other);
    }
}
