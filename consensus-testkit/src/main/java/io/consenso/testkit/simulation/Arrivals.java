// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The last messages that have arrived for one engine. Tells which storage has sent one, which the engine does not see. */
final class Arrivals {
    private static final int KEPT = 512;

    private final Map<PeerId, Map<Long, Deque<Bytes>>> messages = new HashMap<>();

    void add(PeerId from, Bytes frame) {
        if (!Envelope.Kind.ENGINE.isOf(frame)) {
            return;
        }
        try {
            Envelope envelope = Envelope.parse(frame);
            Deque<Bytes> kept = messages.computeIfAbsent(from, _ -> new HashMap<>())
                    .computeIfAbsent(envelope.storageId(), _ -> new ArrayDeque<>());
            if (kept.size() == KEPT) {
                kept.removeFirst();
            }
            kept.add(envelope.content());
        } catch (MalformedFrameException _) {
            // The replica drops it too.
        }
    }

    /** Returns the storage that has sent this message; empty if it has not arrived here, or has come from several. */
    OptionalLong senderOf(PeerId from, Supplier<Bytes> encoded) {
        Map<Long, Deque<Bytes>> storages = messages.getOrDefault(from, Map.of());
        if (storages.size() == 1) {
            return OptionalLong.of(storages.keySet().iterator().next());
        }
        Bytes message = encoded.get();
        List<Long> senders = storages.entrySet().stream()
                .filter(storage -> storage.getValue().contains(message))
                .map(Map.Entry::getKey)
                .toList();
        return senders.size() == 1 ? OptionalLong.of(senders.getFirst()) : OptionalLong.empty();
    }
}
