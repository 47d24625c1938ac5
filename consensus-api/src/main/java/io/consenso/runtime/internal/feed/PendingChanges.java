// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.ConsumerChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects the changes of consumers until the leader's loop proposes them. A later position replaces an earlier one. A
 * change may be lost, so a runner repeats it until it is applied. Thread-safe.
 */
final class PendingChanges {
    private static final long LINGER_NANOS = Duration.ofMillis(100).toNanos();

    /** Keeps an entry below 1 KiB. */
    private static final int PER_ENTRY_MAX = 8;

    private final ReplicaContext context;
    private volatile Runnable wake = () -> {};
    private volatile boolean isDue;

    // Guarded by this.
    private final Map<Key, ConsumerChange> changes = new LinkedHashMap<>();
    private boolean isArmed;

    private record Key(String name, boolean isRemoval) {}

    PendingChanges(ReplicaContext context) {
        this.context = context;
    }

    /** Sets what wakes the loop. */
    void onDue(Runnable wakeLoop) {
        wake = wakeLoop;
    }

    /** Adds a change, which is due within 100 ms. The timer does not depend on the lane of a handler, which may block. */
    void add(ConsumerChange change) {
        synchronized (this) {
            changes.put(new Key(change.getName(), change.getRemove()), change);
            if (isArmed) {
                return;
            }
            isArmed = true;
        }
        context.callbacks().at(context.host().nanoTime() + LINGER_NANOS, () -> {
            synchronized (this) {
                isArmed = false;
            }
            flush();
        });
    }

    /** Makes the changes due now. */
    void flush() {
        synchronized (this) {
            if (changes.isEmpty()) {
                return;
            }
            isDue = true;
        }
        wake.run();
    }

    boolean isDue() {
        return isDue;
    }

    /** Removes all changes, and returns those of each entry. */
    synchronized List<List<ConsumerChange>> take() {
        return take(_ -> true);
    }

    /** Removes all changes, and returns only the removals. */
    synchronized List<List<ConsumerChange>> takeRemovals() {
        return take(ConsumerChange::getRemove);
    }

    private List<List<ConsumerChange>> take(Predicate<ConsumerChange> isWanted) {
        List<ConsumerChange> all = changes.values().stream().filter(isWanted).toList();
        clear();
        List<List<ConsumerChange>> entries = new ArrayList<>();
        for (int from = 0; from < all.size(); from += PER_ENTRY_MAX) {
            entries.add(all.subList(from, Math.min(all.size(), from + PER_ENTRY_MAX)));
        }
        return entries;
    }

    synchronized void clear() {
        changes.clear();
        isDue = false;
    }
}
