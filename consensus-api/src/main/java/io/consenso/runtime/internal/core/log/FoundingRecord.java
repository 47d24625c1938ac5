// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.PeerId;
import io.consenso.runtime.proto.FounderStorages;
import io.consenso.runtime.proto.PeerStorage;
import io.consenso.runtime.proto.RecordStage;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The storage id of each founder. The log does not contain them until the members change.
 *
 * <p>Builds before 0.4 noted the first storage that they met under a name, so their records can differ. {@link #merge}
 * joins such records: an id that one of them knows to be lost gives way, and a name with two ids is <em>disputed</em> and
 * has none.
 */
public record FoundingRecord(SortedMap<PeerId, Ids> storages, RecordStage stage) {
    /** The id of a name without a storage. */
    public static final long NONE = 0;

    public static final FoundingRecord EMPTY = new FoundingRecord(new TreeMap<>(), RecordStage.NOTED);

    /** The storage of a founder, or {@link #NONE} if it is disputed, and its storages that never count again. */
    public record Ids(long current, Set<Long> lost) {
        public Ids {
            lost = Collections.unmodifiableSet(new TreeSet<>(lost));
        }

        private Ids merge(Ids other) {
            Set<Long> allLost = new HashSet<>(lost);
            allLost.addAll(other.lost);
            Set<Long> left = new HashSet<>(List.of(current, other.current));
            left.removeAll(allLost);
            if (left.size() == 1) {
                return new Ids(left.iterator().next(), allLost);
            }
            allLost.addAll(left);
            allLost.remove(NONE);
            return new Ids(NONE, allLost);
        }
    }

    public FoundingRecord {
        storages = Collections.unmodifiableSortedMap(new TreeMap<>(storages));
    }

    /** Throws {@link IllegalArgumentException} if a name is invalid. */
    public static FoundingRecord of(Collection<PeerStorage> encoded, RecordStage stage) {
        SortedMap<PeerId, Ids> storages = new TreeMap<>();
        for (PeerStorage founder : encoded) {
            Ids ids = new Ids(founder.getStorageId(), Set.copyOf(founder.getLostStorageIdsList()));
            storages.put(PeerId.of(founder.getPeer()), ids);
        }
        return new FoundingRecord(storages, stage);
    }

    public FounderStorages encode() {
        FounderStorages.Builder encoded = FounderStorages.newBuilder().setStage(stage);
        storages.forEach((peer, ids) -> encoded.addStorages(PeerStorage.newBuilder()
                .setPeer(peer.value())
                .setStorageId(ids.current)
                .addAllLostStorageIds(ids.lost)));
        return encoded.build();
    }

    /**
     * Returns whether the storage that has this record helps to agree on no other one. It can still enter a group with
     * another record: one that others have agreed on, or one for which members or founders of older builds vouch.
     */
    public boolean isBound() {
        return stage == RecordStage.BOUND || isAgreed();
    }

    /** Returns whether all members of the group have this record. */
    public boolean isAgreed() {
        return stage == RecordStage.AGREED;
    }

    public Set<PeerId> names() {
        return storages.keySet();
    }

    public long idOf(PeerId founder) {
        Ids ids = storages.get(founder);
        return ids == null ? NONE : ids.current;
    }

    public boolean isDisputed(PeerId founder) {
        return storages.containsKey(founder) && idOf(founder) == NONE;
    }

    public Set<Long> lostOf(PeerId founder) {
        Ids ids = storages.get(founder);
        return ids == null ? Set.of() : ids.lost;
    }

    public FoundingRecord at(RecordStage next) {
        return new FoundingRecord(storages, next);
    }

    public FoundingRecord with(PeerId founder, Ids ids) {
        SortedMap<PeerId, Ids> more = new TreeMap<>(storages);
        more.put(founder, ids);
        return new FoundingRecord(more, stage);
    }

    /** Adds the storage, unless this record has the name. */
    public FoundingRecord orElse(PeerId founder, long storageId) {
        return storages.containsKey(founder) ? this : with(founder, new Ids(storageId, Set.of()));
    }

    public FoundingRecord only(Predicate<PeerId> isKept) {
        SortedMap<PeerId, Ids> kept = new TreeMap<>(storages);
        kept.keySet().removeIf(isKept.negate());
        return new FoundingRecord(kept, stage);
    }

    /** Returns what both records know, at the stage of this one. */
    public FoundingRecord merge(FoundingRecord other) {
        SortedMap<PeerId, Ids> both = new TreeMap<>(storages);
        other.storages.forEach((founder, ids) -> both.merge(founder, ids, Ids::merge));
        return new FoundingRecord(both, stage);
    }

    /** Returns whether the records give one name two storages. */
    public boolean contradicts(FoundingRecord other) {
        FoundingRecord both = merge(other);
        return names().stream().anyMatch(name -> both.isDisputed(name) && !isDisputed(name) && !other.isDisputed(name));
    }
}
