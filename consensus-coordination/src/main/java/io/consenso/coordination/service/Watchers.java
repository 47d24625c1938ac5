// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static com.google.protobuf.CodedOutputStream.computeStringSizeNoTag;

import io.consenso.coordination.service.internal.state.QueueKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The watchers of maps and leader latches. Any thread may add one. They are called on the client's lane. */
final class Watchers {
    /** The tags and the length of an entry of a map in Protocol Buffers. */
    private static final int ENTRY_BYTES = 6;

    private final Map<String, List<MapWatch>> maps = new ConcurrentHashMap<>();
    private final Map<QueueKey, List<Runnable>> firsts = new ConcurrentSkipListMap<>();
    private final AtomicLong mapWatchersAdded = new AtomicLong();
    private final Runnable queueAdded;

    /** Only a {@link RemoteState} changes it. Its lock is held then, and also while its view reports a change. */
    private long selectedFor = Long.MAX_VALUE;

    /**
     * @param number {@link #mapWatchersAdded} before it was added
     * @param prefix all keys that match begin with it
     */
    private record MapWatch(long number, String prefix, Predicate<String> keys, MapWatcher watcher) {}

    /** @param queueAdded called after a watcher of a queue was added */
    Watchers(Runnable queueAdded) {
        this.queueAdded = queueAdded;
    }

    /** Adds a watcher for keys that match and have the prefix. Run the result to remove it. */
    synchronized Runnable map(String map, String prefix, Predicate<String> keys, MapWatcher watcher) {
        Runnable remove = add(maps, map, new MapWatch(mapWatchersAdded.get(), prefix, keys, watcher));
        mapWatchersAdded.incrementAndGet();
        return remove;
    }

    /** Adds a watcher for the first granted request of a queue. Run the result to remove it. */
    Runnable first(QueueKey queue, Runnable look) {
        Runnable remove = add(firsts, queue, look);
        queueAdded.run();
        return remove;
    }

    private static <K, W> Runnable add(Map<K, List<W>> all, K key, W watch) {
        all.merge(
                key,
                List.of(watch),
                (before, added) ->
                        Stream.concat(before.stream(), added.stream()).toList());
        return () -> all.computeIfPresent(key, (_, before) -> {
            List<W> rest = before.stream().filter(other -> !other.equals(watch)).toList();
            return rest.isEmpty() ? null : rest;
        });
    }

    boolean isWatched(String map) {
        return maps.containsKey(map);
    }

    boolean isWatched(QueueKey queue) {
        return firsts.containsKey(queue);
    }

    /** Returns the watched queues, as a copy. */
    Set<QueueKey> queues() {
        return new LinkedHashSet<>(firsts.keySet());
    }

    /** Returns how many watchers of maps were ever added. A later call of {@link #commonPrefixes} covers them. */
    long mapWatchersAdded() {
        return mapWatchersAdded.get();
    }

    /** Returns for each watched map a prefix of all its watched keys, or empty if a query would need more bytes. */
    Optional<Map<String, String>> commonPrefixes(int bytesMax) {
        Map<String, String> prefixes = new TreeMap<>();
        long bytes = 0;
        for (Map.Entry<String, List<MapWatch>> map : maps.entrySet()) {
            List<MapWatch> all = map.getValue();
            String prefix =
                    all.stream().map(MapWatch::prefix).reduce(all.getFirst().prefix(), Watchers::commonPrefix);
            bytes += ENTRY_BYTES + computeStringSizeNoTag(map.getKey()) + computeStringSizeNoTag(prefix);
            if (bytes > bytesMax) {
                return Optional.empty();
            }
            prefixes.put(map.getKey(), prefix);
        }
        return Optional.of(prefixes);
    }

    /** UTF-8 cannot encode half of a surrogate pair, so the result does not end with one. */
    private static String commonPrefix(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return one.substring(0, length > 0 && Character.isHighSurrogate(one.charAt(length - 1)) ? length - 1 : length);
    }

    /**
     * Notes that the next changes were selected for the watchers up to this {@link #mapWatchersAdded}. A later watcher
     * would get only some of its changes, so it gets none. They are all older than it is.
     */
    void selectFor(long watchersAdded) {
        selectedFor = watchersAdded;
    }

    /** Returns a task for the client's lane that reports the change. */
    Runnable report(String map, MapChange change) {
        long watchersAdded = selectedFor;
        return () -> maps.getOrDefault(map, List.of()).forEach(watch -> {
            if (watch.number < watchersAdded && watch.keys.test(change.key())) {
                watch.watcher.onChange(change);
            }
        });
    }

    /** Calls the watchers of the queue. */
    void firstChanged(QueueKey queue) {
        firsts.getOrDefault(queue, List.of()).forEach(Runnable::run);
    }

    void ended(Throwable cause) {
        maps.values().forEach(all -> all.forEach(watch -> watch.watcher.onEnd(cause)));
    }

    void missedChanges() {
        maps.values().forEach(all -> all.forEach(watch -> watch.watcher.onMissedChanges()));
        firsts.keySet().forEach(this::firstChanged);
    }
}
