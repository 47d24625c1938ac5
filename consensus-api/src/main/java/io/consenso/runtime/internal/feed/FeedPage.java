// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import java.util.List;

/**
 * Consecutive events of a feed.
 *
 * @param parts none is empty. A transport sends them without joining them first
 * @param next where the next page begins
 */
public record FeedPage(List<Bytes> parts, EventPosition next) {
    public FeedPage(Bytes events, EventPosition next) {
        this(events.isEmpty() ? List.of() : List.of(events), next);
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    int length() {
        int length = 0;
        for (Bytes part : parts) {
            length += part.length();
        }
        return length;
    }

    /** Returns the events as {@link EventReader} reads them. Copies them if there are several parts. */
    Bytes events() {
        return parts.size() == 1 ? parts.getFirst() : Bytes.concat(parts);
    }
}
