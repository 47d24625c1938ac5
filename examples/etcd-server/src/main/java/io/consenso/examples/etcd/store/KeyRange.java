// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Keys as a request names them.
 *
 * @param end empty for one key, {@link #OPEN} for all keys from that one on, otherwise the first key behind the range
 */
public record KeyRange(ByteString key, ByteString end) {
    /** The order of keys. */
    public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** One zero byte. It is the end of a range without a limit, and also the smallest key. */
    public static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

    boolean isSingle() {
        return end.isEmpty();
    }

    boolean isOpen() {
        return end.equals(OPEN);
    }

    /** Returns whether no key can lie in the range. */
    public boolean isEmpty() {
        return !isSingle() && !isOpen() && ORDER.compare(key, end) >= 0;
    }

    boolean covers(ByteString other) {
        return isSingle()
                ? key.equals(other)
                : ORDER.compare(other, key) >= 0 && (isOpen() || ORDER.compare(other, end) < 0);
    }

    /** Returns the part of a map that lies in this range, which must not be empty. */
    public <V> Map<ByteString, V> within(NavigableMap<ByteString, V> map) {
        return isOpen() ? map.tailMap(key, true) : map.subMap(key, true, isSingle() ? key : end, isSingle());
    }
}
