// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.Frame;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Writes the hellos of this replica and the replies to those of its peers, and compares the groups that they name.
 * Loop lane only.
 */
final class Handshakes {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.Introductions");

    private final ReplicaContext context;
    private final Founders founders;
    private final StoredState stored;
    private final FrameSender frames;
    private final MemberAddresses addresses;
    private final Set<PeerId> mismatched = new HashSet<>();

    /** The frames to send after the next write. */
    private final Set<Reply> replies = new LinkedHashSet<>();

    private record Reply(PeerId to, long storageId, long number) {}

    Handshakes(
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

    /** Sends a hello. If this replica is a member, a number other than 0 makes the hello an invitation. */
    void hello(PeerId peer, long storageId, long number) {
        frames.sendTo(storageId, peer, Envelope.Kind.HELLO, frame(introduction().setInvitation(number)));
    }

    /** Answers after the next write. */
    void confirm(Hello question) {
        replies.add(new Reply(question.from(), question.storageId(), question.number()));
    }

    /** Tells the peer that it was started for another group, and which members this one has. */
    void refuse(Hello hello, boolean hasLeader) {
        Introduction.Builder report = introduction().setHasLeader(hasLeader);
        if (stored.isMember()) {
            for (PeerId name : stored.peers().names()) {
                if (stored.peers().voters().contains(name)) {
                    report.addVoters(name.value());
                } else {
                    report.addNonVoters(name.value());
                }
            }
        }
        frames.sendTo(hello.storageId(), hello.from(), Envelope.Kind.CONFIG_MISMATCH, frame(report));
    }

    /** Reports a peer of another group as a health problem. Logs one warning per peer. */
    void ignore(PeerId peer, String reason) {
        context.problems().report(HealthProblems.Kind.OTHER_GROUP, peer, reason);
        if (mismatched.add(peer)) {
            LOG.warn("{}: {}", context.name(), reason);
        }
    }

    private static Frame frame(Introduction.Builder introduction) {
        return Frame.of(Headers.encode(introduction.build()));
    }

    private Introduction.Builder introduction() {
        Introduction.Builder introduction = Introduction.newBuilder()
                .setMember(stored.isMember())
                .setMembershipIndex(stored.peers().membershipIndex())
                .setGroupId(context.identity().groupId())
                .setRecord(stored.record().encode())
                .putAllAddresses(addresses.toSend());
        context.formWithout().stream().sorted().map(PeerId::value).forEach(introduction::addFormWithout);
        group().ifPresent(introduction::setGroup);
        return introduction;
    }

    private Optional<GroupConfig> group() {
        return stored.isMember() ? stored.group() : founders.config();
    }

    /** Returns the frames to send after the next write, which stores all that they say. */
    List<FrameSender.Prepared<?>> takeReplies() {
        if (replies.isEmpty()) {
            return List.of();
        }
        List<FrameSender.Prepared<?>> taken = new ArrayList<>();
        for (Reply reply : replies) {
            Frame content = frame(introduction().setInvitation(reply.number));
            taken.add(frames.prepare(reply.storageId, reply.to, Envelope.Kind.HELLO_CONFIRMED, content));
        }
        replies.clear();
        return Collections.unmodifiableList(taken);
    }

    /** Returns whether the peer belongs to the same group, or wants to join it. */
    boolean isSameGroup(Hello hello) {
        Introduction header = hello.header();
        boolean isSame = header.hasGroup() ? group().equals(Optional.of(header.getGroup())) : stored.isMember();
        long own = context.identity().groupId();
        isSame &= own == 0 || header.getGroupId() == 0 || header.getGroupId() == own;
        isSame &= !hasOtherFounders(hello);
        if (isSame) {
            context.problems().clear(HealthProblems.Kind.OTHER_GROUP, hello.from());
        } else if (group().isPresent() && header.hasGroup() && !isInquiry(hello)) {
            ignore(hello.from(), mismatch(hello));
        }
        return isSame;
    }

    /** Returns whether a founder asks this replica only because it knows the process; see {@link FoundingInquiry}. */
    private boolean isInquiry(Hello hello) {
        return hello.kind() == Envelope.Kind.HELLO
                && !hello.isInvitation()
                && !hello.header()
                        .getGroup()
                        .getVotersList()
                        .contains(context.self().value())
                && !stored.peers().isMember(hello.from());
    }

    /** Returns whether the founding records show that this replica and the peer have data of different groups. */
    boolean hasOtherFounders(Hello hello) {
        return (stored.isMember() ? hello.isOfMember() : stored.engine().isPresent())
                && (stored.record().isBound() || hello.record().isBound())
                && stored.record().contradicts(hello.record());
    }

    String mismatch(Hello hello) {
        GroupConfig other = hello.header().getGroup();
        if (group().map(GroupSetup::asFormed).equals(Optional.of(GroupSetup.asFormed(other)))) {
            return "ignores " + hello.from() + ", which belongs to another group with the same name: "
                    + GroupSetup.describe(other)
                    + ". To add the replica that is wrong, move its data aside, and start it "
                    + "with an empty storage and join";
        }
        return "peer " + hello.from() + " was started for a group of " + GroupSetup.describe(other)
                + ", this replica for one of "
                + group().map(GroupSetup::describe).orElse("unknown members") + "; all members must have the same";
    }
}
