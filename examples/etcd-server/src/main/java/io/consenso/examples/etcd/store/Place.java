// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import io.consenso.Bytes;
import io.consenso.examples.etcd.proto.Version;

/**
 * The position of a change in the history. Watchers get the changes in this order.
 *
 * @param step the number of the operation in its transaction
 */
public record Place(long revision, int step, Bytes key) {
    /** Returns the position in front of all changes of a revision. */
    public static Place startOf(long revision) {
        return new Place(revision, 0, Bytes.EMPTY);
    }

    /** Returns whether this is the start of a revision. A change never has an empty key. */
    public boolean isStart() {
        return key.isEmpty();
    }

    static Place of(Bytes key, Version version) {
        return new Place(version.getRevision(), version.getStep(), key);
    }
}
