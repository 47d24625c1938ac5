// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.PeerStorages;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Introduction;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forms the group, or joins it. Loop lane only.
 *
 * <p>If a replica restarts with another storage, it has lost its promises, and its messages must not count (Michael et
 * al., "Recovering shared objects without stable storage", DISC 2017). Every member therefore stores the storage ids of
 * all others. A replica with an empty storage cannot know whether it is new or has lost its data, but the other members
 * can. It becomes a member only after <em>all</em> other voters have confirmed that they have stored its id. If it was
 * a member with another storage before, every one of them knows the old id. A majority is not sufficient, because some
 * of these voters may have lost their storage as well.
 *
 * <p>A replica with an empty storage also becomes a member when a member of an existing group invites it. It then does not
 * vote before the log contains its storage.
 *
 * <p>The same messages also check that all members were started with the same voters and settings.
 */
public final class GroupFormation {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFormation.class);

    private final ReplicaContext context;
    private final StoredState stored;
    private final PeerStorages peers;
    private final RemovalNotices removals;
    private final GroupSetup<?> setup;
    private final Founders founders;
    private final MemberAddresses addresses;
    private final StorageFence fence;
    private final Invitations invitations;
    private final Confirmations confirmations;
    private final Introductions introductions;

    /**
     * Starts to form the group, unless the storage already belongs to a member.
     *
     * @param setup the configuration that all members must share
     */
    public GroupFormation(ReplicaContext context, GroupSetup<?> setup, StoredState stored, FrameSender frames) {
        this.context = context;
        this.stored = stored;
        peers = stored.peers();
        removals = new RemovalNotices(context, peers, frames);
        this.setup = setup;
        founders = new Founders(setup, stored);
        addresses = new MemberAddresses(context);
        introductions = new Introductions(context, founders, stored, frames, addresses);
        confirmations = new Confirmations(context, setup, stored);
        invitations = new Invitations(context, founders, stored, frames, addresses, introductions, confirmations);
        fence = new StorageFence(context, setup, stored, frames, invitations);
        stored.group().ifPresent(context.identity()::joined);
        joinIfConfirmed();
    }

    /** Returns whether this replica is a member of the group and may take part in the protocol. */
    public boolean isMember() {
        return stored.isMember();
    }

    /** Returns the members with which this replica forms the group, unless it is a member or waits to join. */
    public Optional<Membership> founding() {
        return isMember() ? Optional.empty() : founders.members();
    }

    /** Begins to form a group. Returns false if this storage is bound to one already. */
    public boolean found(Membership members) {
        if (isMember() || founders.config().isPresent()) {
            return false;
        }
        LOG.info("{}: {}", context.name(), setup.engine().describe(members));
        stored.beginFounding(setup.config(members));
        follow(members);
        joinIfConfirmed();
        return true;
    }

    private void joinIfConfirmed() {
        if (!isMember() && founders.members().map(confirmations::areEnough).orElse(false)) {
            join(founders.config().orElseThrow(), false);
        }
    }

    private void join(GroupConfig group, boolean exists) {
        stored.join(group, exists);
        context.identity().joined(stored.group().orElseThrow());
        LOG.info("{}: joined the group {}", context.name(), GroupSetup.describe(group));
    }

    /**
     * Sets the members according to the log. Introduces this replica to the members that it does not know yet, and
     * reports their addresses to the node.
     */
    public void follow(Membership members) {
        stored.follow(context.self(), members);
        if (peers.isListed()) {
            setup.kind().requireListedIn(members, context.self());
        }
        addresses.follow(members);
        invitations.withdraw(members.members().keySet());
        invitations.introduceAgain();
    }

    /** Handles an introduction. The reply is sent after the peer's storage id is durable. */
    public void onHello(PeerId from, long storageId, Introduction introduction) {
        joinGroupOf(introduction);
        if (fence.refuses(from, storageId) || mayBeRemovedFounder(from, introduction)) {
            return;
        }
        if (introductions.isSameGroup(from, introduction)) {
            // A late introduction can come from a lost storage of the new member. Only its answer counts.
            if (!invitations.isInvited(from)) {
                peers.learn(from, storageId);
            }
            addresses.onIntroduction(from, introduction.getAddressesMap());
            introductions.confirm(from, introduction.getInvitation());
            invitations.sendHelloOnce(from);
        } else {
            introductions.refuse(from, storageId);
        }
    }

    /**
     * Returns whether the peer wants to form the group, but may be a removed member that has lost its storage. With the
     * other removed members, it could form a second group. A replica that is not in its own log cannot tell.
     */
    private boolean mayBeRemovedFounder(PeerId from, Introduction introduction) {
        if (!isMember() || introduction.getMember() || !introduction.hasGroup()) {
            return false;
        }
        boolean isRemoved = peers.isListed() && peers.membershipIndex() > 0 && !peers.isListed(from);
        if (isRemoved && introductions.isNewMismatch(from)) {
            LOG.warn("{}: {} is not a member any more; to add it again, use changeMembership", context.name(), from);
        }
        return isRemoved || !peers.isListed();
    }

    /**
     * If this replica waits to join an existing group, joins the one whose member has introduced itself. A replica that was
     * started as a founder needs an invitation.
     */
    private void joinGroupOf(Introduction introduction) {
        boolean isInvited = founders.members().isEmpty() || introduction.getInvitation() != 0;
        if (!isMember() && !stored.isRestored() && isInvited && introduction.getMember()) {
            if (!setup.fits(introduction.getGroup())) {
                throw new IllegalStateException("a member has introduced itself with a group of "
                        + GroupSetup.describe(introduction.getGroup()) + ", but this replica was started with "
                        + setup.engine().name() + " and other voters or settings; all members must have the same");
            }
            context.identity().learn(introduction.getGroupId());
            join(introduction.getGroup(), true);
        }
    }

    /**
     * Handles a confirmation that the peer has stored the id of this storage. Ignores it if the peer had other settings
     * when it sent the confirmation.
     */
    public void onConfirmed(PeerId from, long storageId, Introduction introduction) {
        joinGroupOf(introduction);
        boolean isLate = invitations.isLate(from, introduction.getInvitation());
        if (isLate || !introductions.isSameGroup(from, introduction)) {
            return;
        }
        peers.learn(from, storageId);
        addresses.onIntroduction(from, introduction.getAddressesMap());
        invitations.answered(from, storageId);
        boolean isOfMember = introduction.getMember() && !fence.isOther(from, storageId);
        confirmations.add(from, isOfMember, introduction);
        if (isOfMember && !setup.kind().hasState() && isMember() && peers.isListed(from)) {
            context.identity().learn(introduction.getGroupId());
        }
        joinIfConfirmed();
    }

    /**
     * Handles a report that the peer was started with other voters or settings. Throws if the peer is a member, because
     * then the configuration of this replica is wrong.
     */
    public void onConfigMismatch(PeerId from, Introduction introduction) {
        // Founders that were given after the start may be outdated. The group can still invite this replica.
        if (!introductions.isSameGroup(from, introduction)
                && introduction.getMember()
                && !isMember()
                && !setup.mayFound()) {
            throw new IllegalStateException(introductions.mismatch(from, introduction));
        }
    }

    public RemovalNotices removals() {
        return removals;
    }

    public Introductions introductions() {
        return introductions;
    }

    public Invitations invitations() {
        return invitations;
    }

    public StorageFence fence() {
        return fence;
    }

    Confirmations confirmations() {
        return confirmations;
    }
}
