// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.proto.GroupConfig;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Takes a replica into its group. Loop lane only.
 *
 * <p>A storage enters when the record of the {@link Founding} names it, or when a leader invites it. Entering gives no
 * vote; see {@link PeerStorages}. The same messages check that all members were started with the same voters and settings.
 */
public final class GroupFormation {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.GroupFormation");

    private final ReplicaContext context;
    private final StoredState stored;
    private final PeerStorages peers;
    private final GroupSetup<?> setup;
    private final Founders founders;
    private final MemberAddresses addresses;
    private final Founding founding;
    private final SecondGroupGuard guard;
    private final StorageIdUpgrade idUpgrade;
    private final StorageMismatches mismatches;
    private final JoinHandshake joinHandshake;
    private final Handshakes handshakes;
    private final BooleanSupplier isHeld;

    /**
     * Starts to form the group, unless the storage already belongs to a member.
     *
     * @param setup the configuration that all members must share
     */
    GroupFormation(
            ReplicaContext context, GroupSetup<?> setup, ReplicaLog log, FrameSender frames, BooleanSupplier isHeld) {
        this.isHeld = isHeld;
        this.context = context;
        stored = log.stored();
        peers = stored.peers();
        this.setup = setup;
        founders = new Founders(setup, stored);
        addresses = new MemberAddresses(context);
        handshakes = new Handshakes(context, founders, stored, frames, addresses);
        founding = new Founding(context, founders, stored);
        guard = new SecondGroupGuard(context, setup, log);
        idUpgrade = new StorageIdUpgrade(context, stored);
        mismatches = new StorageMismatches(context, setup, stored, frames, handshakes, idUpgrade);
        joinHandshake = new JoinHandshake(context, founders, stored, addresses, handshakes, founding, idUpgrade);
        stored.group().ifPresent(this::entered);
        proceed();
    }

    /** Returns whether this replica has entered the group and may take part in the protocol. */
    boolean isMember() {
        return stored.isMember();
    }

    /** Returns the members with which this replica forms the group, unless it is a member or waits to join. */
    Optional<Membership> founding() {
        return isMember() ? Optional.empty() : founders.members();
    }

    /** Begins to form a group. Returns false if this storage is bound to one already. */
    boolean found(Membership members) {
        if (isMember() || founders.config().isPresent()) {
            return false;
        }
        LOG.info("{}: uses the engine {}", context.name(), setup.engine().describe(members));
        stored.beginFounding(setup.config(members));
        onMembers(members);
        proceed();
        return true;
    }

    /** Takes the next step of the founding. Call it before a poll, which writes the step. */
    void proceed() {
        if (founding().isEmpty() || isHeld.getAsBoolean()) {
            return;
        }
        if (founding.inquiry().addContacts()) {
            joinHandshake.restartHellos();
        }
        FoundingRecord before = stored.record();
        founding.proceed(founding().orElseThrow(), context.host().nanoTime())
                .filter(this::namesSelf)
                .ifPresent(record -> enter(founders.config().orElseThrow(), record));
        if (!stored.record().equals(before)) {
            founding.questions().forEach(handshakes::confirm);
            joinHandshake.restartHellos();
        }
        if (isMember()) {
            founding.end();
        }
    }

    private boolean namesSelf(FoundingRecord record) {
        return record.idOf(context.self()) == stored.storageId();
    }

    private void enter(GroupConfig group, FoundingRecord record) {
        stored.enter(group, record);
        LOG.info("{}: joined the group {}", context.name(), GroupSetup.describe(group));
        entered(stored.group().orElseThrow());
    }

    private void entered(GroupConfig group) {
        context.identity().joined(group);
        context.problems().clear(HealthProblems.Kind.FOUNDING_WAITS);
        if (!context.formWithout().isEmpty()) {
            LOG.warn(
                    "{}: the group is formed; remove formWithout {} from the settings. With it, founders that lose their"
                            + " storages could form a second, empty group while the others are away",
                    context.name(),
                    new TreeSet<>(context.formWithout()));
        }
    }

    /** Sets the members according to the log, and reports their addresses to the node. */
    void onMembers(Membership members) {
        stored.onMembers(members);
        if (peers.isListed()) {
            setup.kind().requireListedIn(members, context.self());
        }
        addresses.onMembers(members);
        guard.onMembers(members);
        mismatches.membersChanged();
        joinHandshake.restartHellos();
    }

    /** Handles a hello or the reply to one. Returns whether the sender belongs to this group, or wants to. */
    boolean onHello(Hello hello, boolean hasLeader) {
        enterGroupOf(hello);
        if (!handshakes.isSameGroup(hello)) {
            if (!hello.isAnswer()) {
                handshakes.refuse(hello, hasLeader);
            }
            if (hello.isInvitation() && guard.mayBeSecond()) {
                // The refusal of this hello tells the voters of the other group.
                joinHandshake.heardUnknown(hello.from(), hello.storageId());
            }
            return false;
        } else if (hello.kind() == Envelope.Kind.STORAGE_REPLACED) {
            return true;
        }
        addresses.onHello(hello.from(), hello.header().getAddressesMap());
        if (isMember()) {
            onHelloAsMember(hello);
        } else if (hello.isAnswer()) {
            founding.onAnswer(hello);
        } else if (founding.onQuestion(hello)) {
            joinHandshake.sendHello(hello.from(), hello.storageId());
        }
        if (!hello.isAnswer()) {
            handshakes.confirm(hello);
        }
        proceed();
        return true;
    }

    private void onHelloAsMember(Hello hello) {
        PeerId from = hello.from();
        joinHandshake.onHello(hello);
        if (idUpgrade.onHello(hello)) {
            mismatches.membersChanged();
            joinHandshake.restartHellos();
        }
        boolean isOther = peers.isOther(from, hello.storageId());
        if (isOther) {
            mismatches.report(from, hello.storageId());
        }
        // An unexpected storage may be a replacement, or belong to another group. Without agreed records, only a newer
        // membership shows that it is a replacement.
        boolean isOfThisGroup = !isOther
                || (hello.record().isAgreed() && stored.record().isAgreed())
                || hello.header().getMembershipIndex() > peers.membershipIndex();
        if (hello.isOfMember() && isOfThisGroup) {
            peers.meet(from, hello.storageId());
        }
        if (hello.isOfMember() && !setup.kind().hasState() && peers.counts(from, hello.storageId())) {
            context.identity().learn(hello.header().getGroupId());
        }
    }

    /**
     * Enters the group of a member that invites this storage, or that answers with an agreed record that names this
     * storage.
     */
    private void enterGroupOf(Hello hello) {
        FoundingRecord record = hello.record();
        boolean isWanted = hello.isInvitation() || (hello.isAnswer() && record.isAgreed() && namesSelf(record));
        if (isMember() || stored.isRestored() || !isWanted || handshakes.hasOtherFounders(hello)) {
            return;
        }
        GroupConfig group = hello.header().getGroup();
        if (!setup.fits(group)) {
            throw new IllegalStateException("a member has introduced itself with a group of "
                    + GroupSetup.describe(group) + ", but this replica was started with "
                    + setup.engine().name() + " and other voters or settings; all members must have the same");
        }
        context.identity().learn(hello.header().getGroupId());
        // This storage counts itself only if the record is agreed, and not because a single member has noted it.
        enter(group, record.only(name -> record.isAgreed() || !name.equals(context.self())));
        founding.questions().forEach(handshakes::confirm);
        founding.end();
    }

    /**
     * Handles a report that the peer was started with other voters or settings. Throws if the configuration of this
     * replica must be wrong, or if it belongs to a second group.
     */
    void onConfigMismatch(Hello report) {
        guard.requireFirst(report);
        PeerId from = report.from();
        if (!isMember() && setup.founders().isPresent() && !founding.isFounder(from)) {
            onRefusalOfOther(report);
            return;
        } else if (founding.inquiry().hasAsked(from) && !peers.isMember(from) && !joinHandshake.isInvited(from)) {
            // This is a late reply to the inquiry, which says nothing about the settings of this group.
            founding.inquiry().onReply(from, guard.isRelated(report));
            return;
        }
        // Founders that were given after the start may be outdated. The group can still invite this replica.
        if (!founding.isOutdated(report)
                && !handshakes.isSameGroup(report)
                && report.isOfMember()
                && !isMember()
                && setup.founders().isPresent()) {
            throw new IllegalStateException(handshakes.mismatch(report));
        }
    }

    /** A process that is not a founder may run an unrelated group of the same name. Or it may be left over from one. */
    private void onRefusalOfOther(Hello report) {
        if (report.header().getHasLeader()
                && report.lists(context.self())
                && !setup.fits(report.header().getGroup())) {
            throw new IllegalStateException(handshakes.mismatch(report) + ". " + context.self()
                    + " is a member of that group; with an empty storage, start it with join");
        }
        founding.onRefusal(report);
    }

    Handshakes handshakes() {
        return handshakes;
    }

    public JoinHandshake joinHandshake() {
        return joinHandshake;
    }

    public StorageMismatches mismatches() {
        return mismatches;
    }

    public StorageIdUpgrade idUpgrade() {
        return idUpgrade;
    }
}
