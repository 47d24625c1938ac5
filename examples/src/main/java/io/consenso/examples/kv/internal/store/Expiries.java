// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.TreeSet;

/** The log times at which keys expire. */
public final class Expiries {
    private final SnapshotMap byKey = new SnapshotMap();
    private final TreeSet<Expiry> byTime = new TreeSet<>(Comparator.comparingLong(Expiry::millis)
            .thenComparing(expiry -> expiry.key().asByteBuffer()));
    private volatile long nextMillis = Long.MAX_VALUE;

    private record Expiry(long millis, Bytes key) {}

    /** Returns when the next key expires. Any thread. */
    public long nextMillis() {
        return nextMillis;
    }

    public int size() {
        return byKey.size();
    }

    public Bytes nextKey() {
        return byTime.first().key();
    }

    public OptionalLong of(Bytes key) {
        Bytes millis = byKey.get(key);
        return millis == null ? OptionalLong.empty() : OptionalLong.of(millis.toLong());
    }

    /** Returns whether the key had a time. */
    public boolean put(Bytes key, long millis) {
        boolean hadTime = remove(key);
        Bytes copy = Bytes.wrap(key.toArray());
        byKey.put(copy, Bytes.ofLong(millis));
        byTime.add(new Expiry(millis, copy));
        changed();
        return hadTime;
    }

    /** Returns whether the key had a time. */
    public boolean remove(Bytes key) {
        Bytes millis = byTime.isEmpty() ? null : byKey.remove(key);
        if (millis != null) {
            byTime.remove(new Expiry(millis.toLong(), key));
            changed();
        }
        return millis != null;
    }

    public void clear() {
        byKey.clear();
        byTime.clear();
        changed();
    }

    private void changed() {
        nextMillis = byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().millis();
    }

    /** See {@link SnapshotMap#keptBytes}. */
    public long keptBytes() {
        return byKey.keptBytes();
    }

    public SnapshotMap.Capture capture() {
        return byKey.capture();
    }
}
