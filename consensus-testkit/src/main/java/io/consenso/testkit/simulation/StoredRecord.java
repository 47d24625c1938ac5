// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.testkit.engine.MemoryLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the hard state of a replica says about storages, read without the code of the runtime.
 *
 * @param storageId its own id, if it has stored one
 * @param founders the storage of each founder that has one; none unless the replica is in a group or bound to a record
 */
record StoredRecord(boolean isInGroup, Optional<Long> storageId, Map<PeerId, Long> founders) {
    // The fields of RuntimeState.
    private static final int PEERS = 2;
    private static final int GROUP = 4;
    private static final int JOINED = 6;
    private static final int OWN_STORAGE = 8;
    private static final int STAGE = 15;

    // The fields of PeerStorage.
    private static final int NAME = 1;
    private static final int STORAGE = 2;

    /** Reads all that the node has written. */
    static StoredRecord of(SimulatedCluster<?> cluster, PeerId peer) {
        return read(peer, cluster.node(peer).disk().log(cluster.name()));
    }

    /** Returns the storage that counts for a member on this replica, or 0. */
    long counted(PeerId peer, Membership members) {
        long listed = members.member(peer).storageId();
        return listed != 0 ? listed : founders.getOrDefault(peer, 0L);
    }

    /** Returns whether the replica is bound to a record that an earlier storage of it has helped to found. */
    boolean namesOtherStorageOf(PeerId self) {
        return founders.containsKey(self) && !storageId.equals(Optional.of(founders.get(self)));
    }

    /** A damaged hard state says nothing. */
    static StoredRecord read(PeerId self, MemoryLog log) {
        Bytes hardState =
                log.isHardStateDamaged() ? Bytes.EMPTY : log.hardState().orElse(Bytes.EMPTY);
        try {
            UnknownFieldSet state = UnknownFieldSet.parseFrom(hardState.toArray());
            boolean isInGroup = state.hasField(GROUP);
            boolean hasRecord = isInGroup || state.hasField(STAGE);
            return new StoredRecord(isInGroup, id(state, OWN_STORAGE), hasRecord ? founders(self, state) : Map.of());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the runtime's hard state does not parse: " + hardState, e);
        }
    }

    private static Map<PeerId, Long> founders(PeerId self, UnknownFieldSet state)
            throws InvalidProtocolBufferException {
        Map<PeerId, Long> founders = new HashMap<>();
        if (!state.hasField(JOINED)) {
            id(state, OWN_STORAGE).ifPresent(id -> founders.put(self, id));
        }
        for (ByteString encoded : state.getField(PEERS).getLengthDelimitedList()) {
            UnknownFieldSet peer = UnknownFieldSet.parseFrom(encoded);
            String name =
                    peer.getField(NAME).getLengthDelimitedList().getFirst().toStringUtf8();
            id(peer, STORAGE).ifPresent(id -> founders.put(PeerId.of(name), id));
        }
        return founders;
    }

    private static Optional<Long> id(UnknownFieldSet message, int field) {
        return message.getField(field).getFixed64List().stream().findFirst();
    }
}
