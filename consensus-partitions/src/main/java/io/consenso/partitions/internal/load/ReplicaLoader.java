// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.load;

import io.consenso.ForeignText;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Starts a few replicas at a time, each on a lane of its own, because loading a state may take any time. Thread-safe. */
public final class ReplicaLoader<T> {
    private static final Logger LOG = ForeignText.logger(ReplicaLoader.class);

    /** Each load needs memory, and all share one disk. */
    private static final int PARALLEL_MAX = 4;

    /** An overdue load may never end, so it makes room for another one, up to this total. */
    private static final int LANES_MAX = 16;

    private final Settings settings;
    private final Host host;
    private final Runnable onResult;
    private final Consumer<T> discard;
    private final Surroundings surroundings = Surroundings.capture();
    private final NavigableSet<Integer> pending = new ConcurrentSkipListSet<>();

    /** When each load in progress began. Changes under the lock of this. */
    private final Map<Integer, Long> beganNanos = new ConcurrentSkipListMap<>();

    // Guarded by this.
    private final NavigableMap<Integer, Load<T>> queue = new TreeMap<>();
    private final SortedMap<Integer, Result<T>> results = new TreeMap<>();
    private CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);
    private boolean isClosed;

    public interface Load<T> {
        T run() throws IOException;
    }

    /** Has either the replica or the failure. */
    public record Result<T>(
            int partition, @Nullable T held, @Nullable Throwable failure) {}

    public ReplicaLoader(Settings settings, Host host, Runnable onResult, Consumer<T> discard) {
        this.settings = settings;
        this.host = host;
        this.onResult = onResult;
        this.discard = discard;
    }

    /** Queues the load of a partition that is not pending. */
    public synchronized void submit(int partition, Load<T> load) {
        pending.add(partition);
        queue.put(partition, load);
        if (idle.isDone()) {
            idle = new CompletableFuture<>();
        }
        dispatch();
    }

    /** Begins the loads for which there is room. The directory runs no code of the application, and never waits. */
    public synchronized void dispatch() {
        while (!queue.isEmpty() && (queue.firstKey() == Names.DIRECTORY || hasRoom())) {
            int partition = queue.firstKey();
            Load<T> load = queue.firstEntry().getValue();
            Host.Lane lane = surroundings.around(host.lane(settings.group(partition) + "-load"));
            lane.defer(() -> {
                try (lane) {
                    finish(run(partition, load));
                }
            });
            queue.remove(partition);
            beganNanos.put(partition, host.nanoTime());
        }
    }

    private boolean hasRoom() {
        return beganNanos.size() < Math.min(LANES_MAX, PARALLEL_MAX + overdue().size());
    }

    private Result<T> run(int partition, Load<T> load) {
        try {
            return new Result<>(partition, load.run(), null);
        } catch (Throwable t) {
            return new Result<>(partition, null, t);
        }
    }

    private void finish(Result<T> result) {
        if (offer(result)) {
            onResult.run();
        } else if (result.held() != null) {
            discard.accept(result.held());
        }
    }

    private synchronized boolean offer(Result<T> result) {
        beganNanos.remove(result.partition());
        if (isClosed) {
            return false;
        }
        results.put(result.partition(), result);
        dispatch();
        if (beganNanos.isEmpty()) {
            idle.complete(true);
        }
        return true;
    }

    /** Returns a view of the partitions that were submitted, and whose results are not taken yet. */
    public SortedSet<Integer> pending() {
        return pending;
    }

    /** Returns the partitions whose loads take so long that they may hang. */
    public List<Integer> overdue() {
        return beganNanos.entrySet().stream()
                .filter(began -> host.nanoTime() - began.getValue() > settings.graceNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    public Optional<String> problem() {
        return Optional.of(overdue().stream().map(settings::group).toList())
                .filter(groups -> !groups.isEmpty())
                .map(groups ->
                        "is still loading " + groups + "; if the size does not explain that, take a thread dump");
    }

    /** Returns the new results. The caller must close their replicas. */
    public synchronized List<Result<T>> takeResults() {
        List<Result<T>> taken = new ArrayList<>(results.values());
        results.keySet().forEach(pending::remove);
        results.clear();
        return taken;
    }

    /** Waits until each load has a result, but at most for this time. Returns whether they have. */
    public boolean await(long nanosMax) {
        CompletableFuture<Boolean> all;
        synchronized (this) {
            all = idle;
        }
        if (!all.isDone()) {
            host.awaitUninterruptibly(all, nanosMax);
        }
        return all.isDone();
    }

    /** Begins no further load, and waits for those in progress. One that ends later discards its replica. */
    public void close(long nanosMax) {
        synchronized (this) {
            queue.clear();
        }
        await(nanosMax);
        synchronized (this) {
            isClosed = true;
        }
        beganNanos
                .keySet()
                .forEach(partition -> LOG.warn(
                        "{}: is still loading; the storage stays open until that has ended",
                        settings.group(partition)));
    }
}
