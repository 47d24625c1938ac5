// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import static io.consenso.runtime.internal.core.log.FoundingRecord.NONE;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.bootstrap.GroupFormation;
import io.consenso.runtime.internal.bootstrap.Hello;
import io.consenso.runtime.internal.bootstrap.JoinHandshake;
import io.consenso.runtime.internal.bootstrap.StorageIdUpgrade;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.version.VersionAgreement;
import io.consenso.runtime.internal.wire.Envelope;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets the leader log the storage ids that the members lack: that of a founder without which the group was formed, and
 * the result of a {@link StorageIdUpgrade}. Loop lane only.
 *
 * <p>One entry is sufficient. It only adds votes, and a quorum keeps its size, so old and new quorums overlap. No entry
 * changes an id.
 *
 * <p>The first founder gives the peers in {@code formWithout} 2 s to report an existing group. The acknowledgements of
 * such a late founder help to commit only after it has stored that it counts. Otherwise it could hold the only other
 * copy of a command, and never be able to vote.
 */
final class StorageIdProposal {
    private final PeerStorages peers;
    private final JoinHandshake joinHandshake;
    private final StorageIdUpgrade idUpgrade;
    private final VersionAgreement versions;
    private final Supplier<Version> version;

    /** The storages that have entered the group under a name without an id. */
    private final Map<PeerId, Long> late = new HashMap<>();

    private boolean isIdle = true;

    StorageIdProposal(
            PeerStorages peers, GroupFormation formation, VersionAgreement versions, Supplier<Version> version) {
        this.peers = peers;
        joinHandshake = formation.joinHandshake();
        idUpgrade = formation.idUpgrade();
        this.versions = versions;
        this.version = version;
    }

    /** Invites a late founder, and records its answer. */
    void onHello(Hello hello, Progress progress) {
        PeerId from = hello.from();
        boolean isLate = idUpgrade.isOpen() ? idUpgrade.awaitsEntryOf(hello) : lacksId(from);
        if (progress.role() != Role.LEADER || !isLate) {
            return;
        }
        if (hello.kind() == Envelope.Kind.HELLO) {
            joinHandshake.inviteOnce(hello);
        } else if (hello.isAnswer() && hello.isOfMember() && hello.number() != 0) {
            late.put(from, hello.storageId());
        }
    }

    private boolean lacksId(PeerId name) {
        return peers.isMember(name) && peers.counted(name) == NONE;
    }

    boolean isIdle() {
        return isIdle;
    }

    /**
     * Asks the engine for the entry, until the members contain it.
     *
     * @param mayChange whether the members may change now
     */
    void start(Engine<?> engine, Progress progress, boolean mayChange) {
        Membership members = progress.membership();
        boolean isLeader = progress.role() == Role.LEADER;
        late.keySet()
                .removeIf(name -> !isLeader
                        || !lacksId(name)
                        || versions.refusal(version.get(), Set.of(name)).isPresent());
        Optional<Membership> withIds = isLeader && members.change().isEmpty() ? withIds(members) : Optional.empty();
        withIds.filter(_ -> mayChange).ifPresent(engine::changeMembership);
        isIdle = withIds.isEmpty();
    }

    private Optional<Membership> withIds(Membership members) {
        if (idUpgrade.isOpen()) {
            return idUpgrade.common().map(record -> StorageIds.added(members, record::idOf));
        }
        return late.isEmpty()
                ? Optional.empty()
                : Optional.of(StorageIds.added(members, name -> late.getOrDefault(name, peers.counted(name))));
    }
}
