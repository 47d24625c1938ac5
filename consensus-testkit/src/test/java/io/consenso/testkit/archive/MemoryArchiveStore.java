// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** An archive in the heap, with faults on demand. It starts no thread, so it also works in the simulator. */
public final class MemoryArchiveStore implements ArchiveStore {
    private final NavigableMap<String, Bytes> objects = new ConcurrentSkipListMap<>();
    private final NavigableMap<String, Bytes> late = new ConcurrentSkipListMap<>();
    private final AtomicLong putBytes = new AtomicLong();
    private final AtomicLong calls = new AtomicLong();
    private volatile Faults faults = (call, key) -> Fault.NONE;

    public enum Call {
        PUT,
        GET,
        LIST,
        DELETE
    }

    public enum Fault {
        NONE,
        /** The call throws, and has no effect. */
        FAIL,
        /** The call takes effect, and throws. */
        LOSE_REPLY,
        /** The call throws. A put takes effect in {@link MemoryArchiveStore#landLatePuts}. */
        LAND_LATE
    }

    /** Runs before each call, on its thread and without a lock. It may block or use the store. */
    public interface Faults {
        Fault of(Call call, String key) throws IOException;
    }

    public void setFaults(Faults faults) {
        this.faults = faults;
    }

    public void setFailing(boolean isFailing) {
        faults = (call, key) -> isFailing ? Fault.FAIL : Fault.NONE;
    }

    public void landLatePuts() {
        for (var put = late.pollFirstEntry(); put != null; put = late.pollFirstEntry()) {
            objects.put(put.getKey(), put.getValue());
        }
    }

    /** Returns the objects themselves, for changes that bypass the faults. */
    public NavigableMap<String, Bytes> objects() {
        return objects;
    }

    /** Returns the keys that contain a text, such as {@code /log/}, {@code /snapshots/} or {@code /chunks/}. */
    public List<String> keys(String text) {
        return objects.keySet().stream().filter(key -> key.contains(text)).toList();
    }

    /** Flips a bit. */
    public void damage(String key) {
        byte[] content = objects.get(key).toArray();
        content[content.length / 2] ^= 1;
        objects.put(key, Bytes.wrap(content));
    }

    public long putBytes() {
        return putBytes.get();
    }

    public long calls() {
        return calls.get();
    }

    @Override
    public void put(String key, Bytes content) throws IOException {
        Fault fault = faults.of(Call.PUT, key);
        if (fault != Fault.FAIL) {
            (fault == Fault.LAND_LATE ? late : objects).put(key, content);
            putBytes.addAndGet(content.length());
        }
        answer(fault);
    }

    @Override
    public Optional<Bytes> get(String key) throws IOException {
        answer(faults.of(Call.GET, key));
        return Optional.ofNullable(objects.get(key));
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) throws IOException {
        answer(faults.of(Call.LIST, prefix));
        List<String> keys = new ArrayList<>();
        String key = after.compareTo(prefix) < 0 ? objects.ceilingKey(prefix) : objects.higherKey(after);
        for (; key != null && key.startsWith(prefix) && keys.size() < countMax; key = objects.higherKey(key)) {
            keys.add(key);
        }
        return keys;
    }

    @Override
    public void delete(String key) throws IOException {
        Fault fault = faults.of(Call.DELETE, key);
        if (fault == Fault.NONE || fault == Fault.LOSE_REPLY) {
            objects.remove(key);
        }
        answer(fault);
    }

    private void answer(Fault fault) throws IOException {
        calls.incrementAndGet();
        if (fault != Fault.NONE) {
            throw new IOException("the archive is unreachable");
        }
    }

    @Override
    public String toString() {
        return "memory";
    }
}
