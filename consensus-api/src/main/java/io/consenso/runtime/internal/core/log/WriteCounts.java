// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.proto.PeerStorage;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a storage was replaced by an older copy of itself. The write count of a storage grows with its log and
 * with each hard state, and never decreases. A replica reports its durable count to its peers, and they send back the
 * highest one that they have seen. If that is higher than the count of the storage, the storage has lost writes.
 *
 * <p>The count is the last index of the log plus a stored offset, so an append needs no further write. Loop lane only.
 */
public final class WriteCounts {
    /** The counts of the peers are stored at least after this number of entries. */
    private static final int STORED_EVERY = 256;

    private final Map<String, Seen> seen = new TreeMap<>();
    private long offset;
    private long storedAtIndex;

    /** The highest count that a peer has reported. It stays valid until the members change. */
    public static final class Seen {
        private long storageId;
        private long count;

        private Seen(long storageId, long count) {
            this.storageId = storageId;
            this.count = count;
        }

        public void heard(long storage, long reported) {
            if (reported > count(storage)) {
                storageId = storage;
                count = reported;
            }
        }

        long count(long storage) {
            return storageId == storage ? count : 0;
        }
    }

    WriteCounts(RuntimeState state) {
        offset = state.getWriteOffset();
        state.getWriteCountsList()
                .forEach(peer -> seen.put(peer.getPeer(), new Seen(peer.getStorageId(), peer.getWriteCount())));
    }

    long own(long lastIndex) {
        return offset + lastIndex;
    }

    /** Counts a change of a log that ends at this index. Returns whether the hard state must be written with it. */
    boolean count(Log.Batch change, long lastIndex) {
        long truncated = Math.max(0, lastIndex + 1 - change.truncateFrom().orElse(Long.MAX_VALUE));
        offset += truncated;
        // A compaction alone is not synced. It has no branch of its own, which would discard the compiled loop.
        boolean skips = change.compactTo().map(LogPosition::index).orElse(0L) > lastIndex;
        boolean isDue =
                lastIndex - storedAtIndex >= STORED_EVERY && !change.entries().isEmpty();
        if (isDue) {
            storedAtIndex = lastIndex;
        }
        return truncated > 0 || skips || isDue;
    }

    /** Records the count of a peer. Returns where its next counts go, or null if it has not written yet. */
    public @Nullable Seen heard(PeerId peer, long storageId, long count) {
        Seen known = count > 0 ? seen.computeIfAbsent(peer.value(), _ -> new Seen(0, 0)) : of(peer);
        if (known != null) {
            known.heard(storageId, count);
        }
        return known;
    }

    @Nullable
    Seen of(PeerId peer) {
        return seen.get(peer.value());
    }

    /** Adds a member that may not have sent a message yet. Returns whether it is new. */
    boolean expect(PeerId peer) {
        return seen.putIfAbsent(peer.value(), new Seen(0, 0)) == null;
    }

    /** Returns the peers that were expected or heard, and are not known to be removed. */
    public List<PeerId> peers() {
        return seen.keySet().stream().map(PeerId::of).toList();
    }

    /** Forgets the peers that are not among these members. */
    void retain(Membership members) {
        seen.keySet().removeIf(peer -> !members.contains(PeerId.of(peer)));
    }

    /** Counts the write of a hard state. Returns the offset to store in it. */
    long countHardState() {
        return ++offset;
    }

    /** Adds the counts of the peers to a hard state. */
    void writeTo(RuntimeState.Builder state) {
        seen.forEach((peer, known) -> state.addWriteCounts(PeerStorage.newBuilder()
                .setPeer(peer)
                .setStorageId(known.storageId)
                .setWriteCount(known.count)));
    }
}
