// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Bytes;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

/** The consumers that the application runs on whichever replica of a partition is on this node. Thread-safe. */
final class NamedConsumers {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int COUNT_MAX = 64;

    private final Map<Integer, Map<String, FeedHandler<Bytes>>> handlers = new ConcurrentSkipListMap<>();

    /** Refuses what a replica would refuse, because there may be none yet. A refusal changes no partition. */
    synchronized void add(List<Integer> partitions, String name, FeedHandler<Bytes> handler) {
        Objects.requireNonNull(handler);
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a consumer has 1 to 64 ASCII letters, digits, dots, hyphens or"
                            + " underscores, but is " + ForeignText.quoted(name));
        }
        for (int partition : partitions) {
            Map<String, FeedHandler<Bytes>> own = handlers.getOrDefault(partition, Map.of());
            if (own.size() >= COUNT_MAX) {
                throw new IllegalStateException("partition " + partition + " already has " + COUNT_MAX + " consumers");
            } else if (own.containsKey(name)) {
                throw new IllegalStateException("partition " + partition + " already has the consumer " + name);
            }
        }
        for (int partition : partitions) {
            handlers.computeIfAbsent(partition, _ -> new ConcurrentSkipListMap<>())
                    .put(name, handler);
        }
    }

    /** Starts those that the replica lacks. Throws what {@link Replica#consume} throws. Lane of the agent. */
    void attach(int partition, HeldReplica held) {
        handlers.getOrDefault(partition, Map.of()).forEach((name, handler) -> {
            if (!held.consumers().contains(name)) {
                held.replica().consume(name, handler);
                held.consumers().add(name);
            }
        });
    }
}
