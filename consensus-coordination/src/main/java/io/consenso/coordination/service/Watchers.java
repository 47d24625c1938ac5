// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.ApplicationCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** The watchers of maps and leader latches. Any thread may add one. They are called on the client's lane. */
final class Watchers {
    private final Map<String, List<MapWatch>> maps = new ConcurrentHashMap<>();
    private final Map<QueueKey, List<Runnable>> firsts = new ConcurrentHashMap<>();

    private record MapWatch(Predicate<String> keys, MapWatcher watcher) {}

    /** Adds a watcher. Run the result to remove it. */
    Runnable map(String map, Predicate<String> keys, MapWatcher watcher) {
        MapWatch watch = new MapWatch(keys, watcher);
        List<MapWatch> all = maps.computeIfAbsent(map, unknown -> new CopyOnWriteArrayList<>());
        all.add(watch);
        return () -> all.remove(watch);
    }

    /** Adds a watcher for the first granted request of a queue. Run the result to remove it. */
    Runnable first(QueueKey queue, Runnable look) {
        List<Runnable> all = firsts.computeIfAbsent(queue, unknown -> new CopyOnWriteArrayList<>());
        all.add(look);
        return () -> all.remove(look);
    }

    boolean isWatched(String map) {
        return !maps.getOrDefault(map, List.of()).isEmpty();
    }

    boolean isWatched(QueueKey queue) {
        return !firsts.getOrDefault(queue, List.of()).isEmpty();
    }

    void changed(String map, MapChange change) {
        ApplicationCalls.tellAll(maps.getOrDefault(map, List.of()), watch -> {
            if (watch.keys.test(change.key())) {
                watch.watcher.onChange(change);
            }
        });
    }

    /** Calls the watchers of the queue. */
    void firstChanged(QueueKey queue) {
        firsts.getOrDefault(queue, List.of()).forEach(Runnable::run);
    }

    void ended(Throwable cause) {
        maps.values().forEach(all -> ApplicationCalls.tellAll(all, watch -> watch.watcher.onEnd(cause)));
    }

    void missedChanges() {
        maps.values().forEach(all -> ApplicationCalls.tellAll(all, watch -> watch.watcher.onMissedChanges()));
        firsts.keySet().forEach(this::firstChanged);
    }
}
