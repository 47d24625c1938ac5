// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.wire.Envelope;

/**
 * Accepts or refuses each frame by the storage ids of its sender and its receiver. It accepts the storage that counts
 * under the sender's name. Another one must first introduce itself as one of this group. Loop lane only.
 *
 * <p>The votes and acknowledgements of a storage that does not count are dropped
 * ({@code EngineFactory.countsInQuorum}), and it gets {@code STORAGE_MISMATCH}. Its requests and entries are still
 * accepted after its introduction, because it may be a leader that is newer than the receiver's log.
 *
 * <p>Frames that were meant for another storage under this replica's name are dropped too. Otherwise a late heartbeat
 * could make a new storage commit entries that it lacks, or a late vote could elect it.
 */
final class StorageFence {
    private final StoredState stored;
    private final PeerStorages peers;

    StorageFence(StoredState stored) {
        this.stored = stored;
        peers = stored.peers();
    }

    /** Returns whether a frame may be processed. */
    boolean accepts(PeerId from, Envelope envelope) {
        long sender = envelope.storageId();
        boolean isForSelf = envelope.isFor(stored.storageId());
        if (isForSelf && envelope.kind().isAboutStorages()) {
            return true;
        }
        if (isForSelf && peers.counts(from, sender)) {
            peers.meet(from, sender);
        }
        return isForSelf && stored.isMember() && peers.addressOf(from) == sender;
    }
}
