// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Brings a group of 0.2 or 0.3 whose members have never changed to one record. Each of its replicas has noted the first
 * storage that it met under a name. They compare these notes, and the leader logs them when all are equal. A name with two
 * storages loses its vote. Loop lane only.
 *
 * <p>After an upgrade, the notes become the record of that replica, and never grow. The leader waits until each storage
 * in them has reported. The loss of a vote takes effect on each replica that sees both storages.
 */
public final class StorageIdUpgrade {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.Adoption");

    private final ReplicaContext context;
    private final StoredState stored;
    private final PeerStorages peers;
    private final Map<PeerId, Hello> reports = new TreeMap<>();

    /** The peers that have answered since the record of this replica last changed. */
    private final Set<PeerId> told = new HashSet<>();

    /** The members that have noted no storage id of this replica, or whose storage id this replica has not noted. */
    private final Set<PeerId> unmet = new TreeSet<>();

    private final List<PeerId> dropped = new ArrayList<>();

    StorageIdUpgrade(ReplicaContext context, StoredState stored) {
        this.context = context;
        this.stored = stored;
        peers = stored.peers();
    }

    /** Returns whether the members may count different storages. */
    public boolean isOpen() {
        return stored.isMember() && !stored.record().isAgreed() && peers.membershipIndex() == 0;
    }

    /** Returns whether the peer must be told the record of this replica. */
    boolean awaits(PeerId peer) {
        return isOpen() && peers.counted(peer) != FoundingRecord.NONE && !told.contains(peer);
    }

    /** Handles a hello of this group. Returns whether the record of this replica or the advice has changed. */
    boolean onHello(Hello hello) {
        if (!isOpen() || peers.isOther(hello.from(), hello.storageId())) {
            return false;
        }
        if (hello.isAnswer()) {
            told.add(hello.from());
        }
        boolean isNewlyUnmet = isUnmet(hello) && unmet.add(hello.from());
        if (isNewlyUnmet) {
            LOG.warn("{}: {}", context.name(), unmetAdvice());
        }
        if (hello.lacksRecord() || !hello.isOfMember() || hello.header().getMembershipIndex() > 0) {
            reports.remove(hello.from());
            return isNewlyUnmet;
        }
        reports.put(hello.from(), hello);
        return compare(hello.from(), hello.storageId(), hello.record()) || isNewlyUnmet;
    }

    private boolean isUnmet(Hello hello) {
        Set<PeerId> noted = hello.record().names();
        return hello.isOfMember()
                && hello.header().getMembershipIndex() == 0
                && peers.isListed()
                && peers.isMember(hello.from())
                && (!stored.record().names().contains(hello.from())
                        || (noted.contains(hello.from()) && !noted.contains(context.self())));
    }

    private String unmetAdvice() {
        return "has not met " + unmet
                + " before the upgrade, so they elect and lead each other only when all members run"
                + " this build. Start and upgrade all members; until then, let another one lead";
    }

    /** Takes over what a counted peer knows about the names in the record. Returns whether the record has changed. */
    boolean compare(PeerId from, long storageId, FoundingRecord other) {
        FoundingRecord before = stored.record();
        if (!isOpen() || !peers.counts(from, storageId)) {
            return false;
        }
        FoundingRecord merged = before.merge(other.only(before.names()::contains));
        // The engine goes on counting itself, so it must count nobody else.
        boolean losesVote = merged.idOf(context.self()) != before.idOf(context.self());
        FoundingRecord after = merged.only(name -> !losesVote || name.equals(context.self()));
        for (PeerId name : before.names()) {
            if (after.idOf(name) != before.idOf(name) && !name.equals(context.self())) {
                dropped.add(name);
            }
            if (after.isDisputed(name) && !before.isDisputed(name)) {
                LOG.warn("{}: {}", context.name(), advice(name));
            }
        }
        if (after.equals(before)) {
            return false;
        }
        stored.revise(after);
        told.clear();
        return true;
    }

    /** Returns the peers whose storage has stopped counting since the last call. The engine must forget their answers. */
    List<PeerId> takeDropped() {
        List<PeerId> taken = List.copyOf(dropped);
        dropped.clear();
        return taken;
    }

    /** Returns the storages that any member counts, once each of them has reported and no two reports differ. */
    public Optional<FoundingRecord> common() {
        FoundingRecord all = merged();
        return all.names().stream().filter(peers::isMember).allMatch(name -> hasReported(name, all.idOf(name)))
                ? Optional.of(all)
                : Optional.empty();
    }

    /** Returns whether a member has noted the sender, which must enter the group before it can report. */
    public boolean awaitsEntryOf(Hello hello) {
        return !hello.isOfMember() && merged().idOf(hello.from()) == hello.storageId();
    }

    private FoundingRecord merged() {
        return reports.values().stream().map(Hello::record).reduce(stored.record(), FoundingRecord::merge);
    }

    private boolean hasReported(PeerId name, long storageId) {
        Hello report = reports.get(name);
        return name.equals(context.self())
                ? storageId == stored.storageId()
                : report != null && report.storageId() == storageId;
    }

    /** Returns what the operator must do if a name is disputed, or if members have not met. */
    Optional<String> advice() {
        return stored.record().names().stream()
                .filter(name -> isOpen() && stored.record().isDisputed(name))
                .findFirst()
                .map(StorageIdUpgrade::advice)
                .or(() -> isOpen() && !unmet.isEmpty() ? Optional.of(unmetAdvice()) : Optional.empty());
    }

    private static String advice(PeerId name) {
        return "the members have counted different storages of " + name + ", so it has no vote; call replaceStorage("
                + name + ") on the leader, or run consenso replace-disk";
    }
}
