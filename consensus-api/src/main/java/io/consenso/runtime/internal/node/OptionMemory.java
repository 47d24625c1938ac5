// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.internal.calls.ClientBudget;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.BudgetCut;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Use;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Keeps the memory budget of a node from cutting the options of its replicas silently. A default budget grows for a
 * {@code pendingMax}, because callers would be refused. Any other cut is logged, once for each option.
 *
 * <p>An option counts as set if it differs from its default, because the Spring Boot starter sets all of them.
 *
 * <p>If a replica has another {@code pendingMax} than the default, the share for this process grows, by at most another
 * third of the heap for all groups together. The start warns if the budget cuts a {@code pendingMax},
 * {@code unsyncedBytesMax}, {@code cacheBytes}, {@code snapshotChunkBytes} or {@code outboundBytesMax} that is not the
 * default.
 *
 * <p>While the node runs partitions, that share of a default budget has at least {@link ClientBudget#SHARE_BYTES}, because
 * each partition has its own {@code pendingMax}.
 *
 * <p>Thread-safe.
 */
public final class OptionMemory {
    private static final Logger LOG = ForeignText.logger(OptionMemory.class);
    private static final ReplicaOptions DEFAULTS = ReplicaOptions.builder().build();

    /** What the budget counts for a command or a query besides its bytes, at most. */
    private static final int REQUEST_COST_BYTES = 192;

    /** Applied entries get this much of the cache. */
    private static final double CACHE_PART = 1.0 / 2;

    /** A chunk of a snapshot gets this much of the inbox. */
    private static final double CHUNK_PART = 1.0 / 8;

    /** What a default budget lacks for the calls to partitions. */
    private static final long PARTITION_BYTES = ClientBudget.SHARE_BYTES
            - MemoryBudget.of(MemoryBudget.defaultBytes()).bytesMax(Use.LOCAL_REQUESTS);

    private final MemoryBudget budget;
    private final Map<String, Long> addedBytes = new HashMap<>();
    private final Set<String> reported = new HashSet<>();
    private int partitionSets;

    /** The sum of {@link #addedBytes}. */
    private long replicaBytes;

    private long enlargedBytes;

    OptionMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Makes room for the options of a replica that starts, or logs what they need. */
    public synchronized void started(ReplicaContext replica) {
        // An earlier start may have failed.
        stopped(replica);
        ReplicaOptions options = replica.options();
        if (options.pendingCommandsMax() != DEFAULTS.pendingCommandsMax()
                || options.pendingBytesMax() != DEFAULTS.pendingBytesMax()) {
            makeRoomForRequests(replica);
        }
        if (options.unsyncedBytesMax() != DEFAULTS.unsyncedBytesMax()) {
            check(replica, "unsyncedBytesMax", Use.UNSYNCED, options.unsyncedBytesMax() / BudgetCut.QUEUE_PART);
        }
        if (options.cacheBytes() != DEFAULTS.cacheBytes()) {
            check(replica, "cacheBytes", Use.CACHE, options.cacheBytes() / CACHE_PART);
        }
        if (options.snapshotChunkBytes() != DEFAULTS.snapshotChunkBytes()) {
            check(replica, "snapshotChunkBytes", Use.INBOX, options.snapshotChunkBytes() / CHUNK_PART);
        }
    }

    /** Takes back the room of a replica. Calling it again has no effect. */
    public synchronized void stopped(ReplicaContext replica) {
        Long added = addedBytes.remove(replica.group());
        if (added != null) {
            replicaBytes -= added;
            resize();
        }
    }

    /** Makes room for the calls to partitions while there are any. A negative number removes sets. */
    public synchronized void addPartitionSets(int count) {
        partitionSets += count;
        resize();
    }

    /** Returns false if the share for this process is smaller than what the replicas ask for. */
    private boolean resize() {
        long partitionBytes = partitionSets > 0 && isDefault() ? PARTITION_BYTES : 0;
        long change = Math.max(replicaBytes, partitionBytes) - enlargedBytes;
        enlargedBytes += change;
        return budget.enlarge(Use.LOCAL_REQUESTS, change);
    }

    private boolean isDefault() {
        return budget.bytesMax() == MemoryBudget.defaultBytes();
    }

    private void makeRoomForRequests(ReplicaContext replica) {
        ReplicaOptions options = replica.options();
        double count = options.pendingCommandsMax();
        double bytes = Math.min((double) options.pendingBytesMax(), count * options.commandBytesMax());
        double shareBytes = (bytes + count * REQUEST_COST_BYTES) / BudgetCut.QUEUE_PART;
        boolean fitsWithOthers = true;
        if (isDefault()) {
            long added = (long) Math.min(shareBytes, (double) budget.bytesMax());
            addedBytes.put(replica.group(), added);
            replicaBytes += added;
            fitsWithOthers = resize();
        }
        check(replica, "pendingMax", Use.LOCAL_REQUESTS, shareBytes);
        if (!fitsWithOthers && reported.add("pendingMax")) {
            LOG.warn(
                    "{}: the memory budget cuts pendingMax if many groups are busy, because together they ask for more "
                            + "than the {} MiB that it gives by default. Lower pendingMax, or set "
                            + "NodeOptions.memoryBytesMax",
                    replica.name(),
                    budget.bytesMax(Use.LOCAL_REQUESTS) >> 20);
        }
    }

    private void check(ReplicaContext replica, String option, Use use, double shareBytes) {
        Optional<String> cut = BudgetCut.of(budget, option, use, shareBytes);
        if (cut.isPresent() && reported.add(option)) {
            LOG.warn("{}: {}", replica.name(), cut.get());
        }
    }
}
