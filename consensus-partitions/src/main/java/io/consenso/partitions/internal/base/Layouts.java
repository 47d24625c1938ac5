// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.partitions.proto.Layout;
import java.util.Optional;

/** Divides the keys among the partitions. This is a stored format. */
public final class Layouts {
    public static final int COUNT_MAX = 16_384;
    public static final String HASH = "crc32c";

    private Layouts() {}

    public static Layout of(int count) {
        return Layout.newBuilder().setCount(requireCount(count)).setHash(HASH).build();
    }

    public static int requireCount(int count) {
        if (count < 1 || count > COUNT_MAX) {
            throw new IllegalArgumentException("there must be 1 to " + COUNT_MAX + " partitions, not " + count);
        }
        return count;
    }

    public static int requirePartition(int partition, int count) {
        if (partition < 0 || partition >= count) {
            throw new IllegalArgumentException(
                    "the partitions have the numbers 0 to " + (count - 1) + ", not " + partition);
        }
        return partition;
    }

    public static int partitionOf(Bytes key, int count) {
        return Integer.remainderUnsigned(key.crc32c(), count);
    }

    /** Returns why the node cannot work together with that owner of another layout, or empty if it can. */
    public static Optional<String> conflict(String node, Layout own, String owner, Layout other) {
        if (own.getCount() != other.getCount()) {
            return Optional.of(node + " was started with " + own.getCount() + " partitions, but " + owner + " has "
                    + other.getCount() + "; the number cannot change, so start all processes with the same");
        }
        return own.getHash().equals(other.getHash())
                ? Optional.empty()
                : Optional.of(node + " divides the keys by " + ForeignText.quoted(own.getHash()) + ", but " + owner
                        + " by " + ForeignText.quoted(other.getHash())
                        + "; start all processes with a build that knows this hash");
    }
}
