// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.PeerId;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.Frame;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the introductions of this replica and the replies to those of its peers, and compares the groups that they name.
 * Loop lane only.
 */
public final class Introductions {
    private static final Logger LOG = LoggerFactory.getLogger(Introductions.class);

    private final ReplicaContext context;
    private final Founders founders;
    private final StoredState stored;
    private final FrameSender frames;
    private final MemberAddresses addresses;
    private final Set<PeerId> mismatched = new HashSet<>();

    /** The peers whose introductions must be answered, with the numbers of their introductions. */
    private final Map<PeerId, Long> toConfirm = new LinkedHashMap<>();

    /** The peers that know a lost storage of this replica, with the id of that storage. They must learn the new one. */
    private final Map<PeerId, Long> toReplace = new LinkedHashMap<>();

    Introductions(
            ReplicaContext context,
            Founders founders,
            StoredState stored,
            FrameSender frames,
            MemberAddresses addresses) {
        this.context = context;
        this.founders = founders;
        this.stored = stored;
        this.frames = frames;
        this.addresses = addresses;
    }

    /** Confirms the introduction with this number after the next write. */
    void confirm(PeerId peer, long number) {
        toConfirm.put(peer, number);
    }

    /** Tells the peer after the next write that this storage replaces the lost one. */
    void replace(PeerId peer, long lostId) {
        toReplace.put(peer, lostId);
    }

    /** Tells the peer that it was started for another group. */
    void refuse(PeerId peer, long storageId) {
        frames.sendTo(storageId, peer, Envelope.Kind.CONFIG_MISMATCH, own());
    }

    /** Returns true once for each peer that does not fit, so that it causes one warning. */
    boolean isNewMismatch(PeerId peer) {
        return mismatched.add(peer);
    }

    /** Returns the introduction of this replica. */
    Frame own() {
        return own(0, 0);
    }

    Frame own(long replacedStorageId, long number) {
        return frame(introduction(replacedStorageId, number));
    }

    private static Frame frame(Introduction.Builder introduction) {
        return Frame.of(Headers.encode(introduction.build()));
    }

    private Introduction.Builder introduction(long replacedStorageId, long number) {
        Introduction.Builder introduction = Introduction.newBuilder()
                .setMember(stored.isMember())
                .setMembershipIndex(stored.peers().membershipIndex())
                .setGroupId(context.identity().groupId())
                .setReplacedStorageId(replacedStorageId)
                .setInvitation(number)
                .putAllAddresses(addresses.toSend());
        group().ifPresent(introduction::setGroup);
        return introduction;
    }

    /** Returns whether the log has admitted a later storage of this founder than the one that this replica has met. */
    boolean isSuperseded(PeerId peer) {
        return stored.founders()
                .filter(members -> stored.peers().isSuperseded(peer, members))
                .isPresent();
    }

    private Optional<GroupConfig> group() {
        return stored.isMember() ? stored.group() : founders.config();
    }

    /**
     * Returns the confirmations to send after the next write. It stores the confirmed storage ids, and the log entry that
     * added the storage of this replica.
     */
    public List<FrameSender.Prepared<?>> takeReplies() {
        if (toConfirm.isEmpty() && toReplace.isEmpty()) {
            return List.of();
        }
        List<FrameSender.Prepared<?>> taken = new ArrayList<>();
        toConfirm.forEach((peer, number) -> {
            Frame confirmation = frame(introduction(0, number).setSuperseded(isSuperseded(peer)));
            taken.add(frames.prepare(peer, Envelope.Kind.HELLO_CONFIRMED, confirmation));
        });
        toConfirm.clear();
        toReplace.forEach((peer, lostId) -> {
            Frame replacement = own(lostId, 0);
            taken.add(frames.prepare(peer, Envelope.Kind.STORAGE_REPLACED, replacement));
        });
        toReplace.clear();
        return taken;
    }

    /** Returns whether the peer belongs to the same group, or wants to join it. */
    boolean isSameGroup(PeerId from, Introduction introduction) {
        boolean isSame =
                introduction.hasGroup() ? group().equals(Optional.of(introduction.getGroup())) : stored.isMember();
        long own = context.identity().groupId();
        isSame &= own == 0 || introduction.getGroupId() == 0 || introduction.getGroupId() == own;
        if (!isSame && group().isPresent() && introduction.hasGroup() && isNewMismatch(from)) {
            LOG.warn("{}: {}", context.name(), mismatch(from, introduction));
        }
        return isSame;
    }

    String mismatch(PeerId from, Introduction introduction) {
        Optional<GroupConfig> own = group();
        if (own.map(GroupSetup::asFormed).equals(Optional.of(GroupSetup.asFormed(introduction.getGroup())))) {
            return "ignores " + from + ", which belongs to another group with the same name: "
                    + GroupSetup.describe(introduction.getGroup()) + ". To add the replica that is wrong, start it "
                    + "with an empty storage and join";
        }
        return "peer " + from + " was started for a group of " + GroupSetup.describe(introduction.getGroup())
                + ", this replica for one of "
                + group().map(GroupSetup::describe).orElse("unknown members") + "; all members must have the same";
    }
}
