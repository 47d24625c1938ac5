// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An archive of one group in the heap. It counts and delays requests, and also serves the group as any partition. */
final class DistantArchive implements ArchiveStore {
    private static final Pattern PARTITION = Pattern.compile("orders\\.\\d+-of-\\d+");

    private final NavigableMap<String, Bytes> objects = new ConcurrentSkipListMap<>();
    private final LongAdder calls = new LongAdder();
    private final String group;
    private volatile long latencyNanos;

    DistantArchive(String group) {
        this.group = group;
    }

    String group() {
        return group;
    }

    long calls() {
        return calls.sum();
    }

    void setLatency(Duration latency) {
        latencyNanos = latency.toNanos();
    }

    static String partition(int number, int count) {
        return "orders." + number + "-of-" + count;
    }

    @Override
    public Optional<Bytes> get(String key) {
        delay();
        return Optional.ofNullable(objects.get(key.replace(nameIn(key), group))).map(object -> {
            // The checksum at the end of an object covers its key.
            Bytes content = object.slice(0, object.length() - Integer.BYTES);
            int checksum = Bytes.concat(List.of(Bytes.ofUtf8(key), content)).crc32c();
            return Bytes.concat(List.of(content, Bytes.ofLong(checksum).slice(Integer.BYTES)));
        });
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) {
        delay();
        String name = nameIn(prefix);
        String stored = prefix.replace(name, group);
        List<String> keys = new ArrayList<>();
        String key = after.compareTo(prefix) < 0
                ? objects.ceilingKey(stored)
                : objects.higherKey(after.replace(name, group));
        for (; key != null && key.startsWith(stored) && keys.size() < countMax; key = objects.higherKey(key)) {
            keys.add(prefix + key.substring(stored.length()));
        }
        return keys;
    }

    private String nameIn(String key) {
        Matcher name = PARTITION.matcher(key);
        return name.find() ? name.group() : group;
    }

    private void delay() {
        calls.increment();
        long endNanos = System.nanoTime() + latencyNanos;
        for (long left = latencyNanos; left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    @Override
    public void put(String key, Bytes content) {
        delay();
        objects.put(key, content);
    }

    @Override
    public void delete(String key) {
        delay();
        objects.remove(key);
    }
}
