// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Internal;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.Replica;
import io.consenso.testkit.engine.ForwardingEngine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all replicas of a group count the same storage for one name and membership. If the membership names a storage,
 * it must be that one. Otherwise it must be the one that the first replica has counted for this founder.
 *
 * <p>A replica counts a storage when its engine gets a vote or an acknowledgement from it, when it campaigns or leads as a
 * voter, and when it has stored the storage for a founder whose id the membership lacks.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class CountedStorages {
    private final Consumer<String> violations;
    private final Map<PeerId, Count> founders = new HashMap<>();

    private record Count(PeerId by, long storageId) {}

    /** Creates the check for one group and history. */
    public CountedStorages(Consumer<String> violations) {
        this.violations = violations;
    }

    /** Wraps the engines of the process that starts on this node. */
    public <M> EngineFactory<M> watch(SimulatedCluster<?> cluster, PeerId peer, EngineFactory<M> factory) {
        SimulatedProcess process = cluster.node(peer).running();
        if (process == null) {
            return factory;
        }
        Arrivals arrivals = process.transport.watch(cluster.name());
        return ForwardingEngine.around(
                factory, (boot, engine) -> new WatchedEngine<>(engine, factory, boot, cluster, arrivals));
    }

    /** Returns whether a replica has counted any storage, so that the group is formed. */
    public boolean isFormed() {
        return !founders.isEmpty();
    }

    /** Returns the storage that counts for a member; empty if the member has none. */
    public OptionalLong of(PeerId peer, Membership members) {
        long listed = members.member(peer).storageId();
        if (listed != 0) {
            return OptionalLong.of(listed);
        }
        Count first = founders.get(peer);
        return first == null ? OptionalLong.empty() : OptionalLong.of(first.storageId);
    }

    /** Returns the id of the storage that a node has now, also while it is down. */
    public static long presentStorage(SimulatedCluster<?> cluster, PeerId peer) {
        return StoredRecord.of(cluster, peer)
                .storageId()
                .orElse(cluster.node(peer).disk().storageId());
    }

    /** Returns whether a running replica counts the present storage of a peer, in members that it knows to be committed. */
    public static boolean isCountedBy(SimulatedCluster<?> cluster, PeerId by, PeerId peer) {
        return cluster.replica(by)
                .map(Replica::status)
                .filter(status -> status.membership().index() <= status.commitIndex())
                .map(Status::membership)
                .filter(members -> members.isVoter(peer)
                        && StoredRecord.of(cluster, by).counted(peer, members) == presentStorage(cluster, peer))
                .isPresent();
    }

    /** Returns whether the founding record on the disk of a node names that disk. */
    public static boolean isFounder(SimulatedCluster<?> cluster, PeerId peer) {
        return StoredRecord.of(cluster, peer).founders().getOrDefault(peer, 0L) == presentStorage(cluster, peer);
    }

    /** Returns whether no node is in the group, and two are bound to different founding records. */
    public static boolean hasRivalRecords(SimulatedCluster<?> cluster) {
        List<StoredRecord> all = cluster.peers().stream()
                .map(peer -> StoredRecord.of(cluster, peer))
                .toList();
        return all.stream().noneMatch(StoredRecord::isInGroup)
                && all.stream()
                                .map(StoredRecord::founders)
                                .filter(ids -> !ids.isEmpty())
                                .distinct()
                                .count()
                        > 1;
    }

    /** Returns whether the disk of a node belongs to the group, even after a power failure. */
    public static boolean isInGroup(SimulatedCluster<?> cluster, PeerId peer) {
        return StoredRecord.read(peer, cluster.node(peer).disk().safeLog(cluster.name()))
                .isInGroup();
    }

    /** Lets the founders begin again. Call it when no disk with the record is left, and nothing was committed. */
    public void forget() {
        founders.clear();
    }

    private void counts(PeerId by, PeerId peer, long storageId, Membership members, String how) {
        long listed = members.member(peer).storageId();
        Count first = listed == 0 ? founders.computeIfAbsent(peer, _ -> new Count(by, storageId)) : null;
        long expected = first == null ? listed : first.storageId;
        if (storageId != expected) {
            violations.accept(by + " counts the storage " + Long.toHexString(storageId) + " for " + peer + " (" + how
                    + ") among " + members + " of index " + members.index() + ", but "
                    + (first == null ? "that membership names " : first.by + " has counted ")
                    + Long.toHexString(expected));
        }
    }

    private final class WatchedEngine<M> extends ForwardingEngine<M> {
        private final EngineFactory<M> factory;
        private final EngineFactory.Boot boot;
        private final SimulatedCluster<?> cluster;
        private final Arrivals arrivals;
        private @Nullable Progress last;
        private boolean isRecordDue;

        WatchedEngine(
                Engine<M> engine,
                EngineFactory<M> factory,
                EngineFactory.Boot boot,
                SimulatedCluster<?> cluster,
                Arrivals arrivals) {
            super(engine);
            this.factory = factory;
            this.boot = boot;
            this.cluster = cluster;
            this.arrivals = arrivals;
        }

        @Override
        public void receive(PeerId from, M message) {
            Progress now = last;
            if (now != null && now.membership().contains(from) && factory.countsInQuorum(message, now.role())) {
                arrivals.senderOf(from, () -> factory.codec().encode(message).toBytes())
                        .ifPresent(storage -> counts(boot.self(), from, storage, now.membership(), "an answer"));
            }
            super.receive(from, message);
        }

        @Override
        public void persisted(long batch) {
            isRecordDue = true;
            super.persisted(batch);
        }

        @Override
        public Ready<M> poll() {
            Ready<M> ready = super.poll();
            Progress now = ready.progress();
            Progress before = last;
            last = now;
            boolean isNew = before == null
                    || before.role() != now.role()
                    || before.membership().index() != now.membership().index();
            if (isNew) {
                checkOwnVote(now);
                checkLoggedIds(now.membership());
            }
            if (isNew || isRecordDue) {
                isRecordDue = false;
                checkRecord(now.membership());
            }
            return ready;
        }

        private void checkOwnVote(Progress now) {
            PeerId self = boot.self();
            if ((now.role() == Role.LEADER || now.role() == Role.CANDIDATE) && boot.isIn(now.membership())) {
                cluster.replica(self)
                        .ifPresent(replica ->
                                counts(self, self, replica.standing().storageId(), now.membership(), "its own vote"));
            }
        }

        /** A founder keeps its number until it is removed, and its storage as long as its number. */
        private void checkLoggedIds(Membership members) {
            boot.initial().members().forEach((peer, founder) -> {
                Membership.Member member = members.members().get(peer);
                if (member != null
                        && member.number() == founder.number()
                        && member.storageId() != 0
                        && founders.containsKey(peer)) {
                    counts(boot.self(), peer, member.storageId(), boot.initial(), "its log at " + members.index());
                }
            });
        }

        private void checkRecord(Membership members) {
            if (members.members().values().stream().allMatch(member -> member.storageId() != 0)) {
                return;
            }
            Map<PeerId, Long> record = StoredRecord.of(cluster, boot.self()).founders();
            members.members().forEach((peer, member) -> {
                Long stored = record.get(peer);
                if (member.storageId() == 0 && stored != null) {
                    counts(boot.self(), peer, stored, members, "its founding record");
                }
            });
        }
    }
}
