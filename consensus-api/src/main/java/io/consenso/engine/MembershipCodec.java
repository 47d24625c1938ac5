// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.Membership.Member;
import io.consenso.PeerId;
import io.consenso.engine.proto.ChangeStage;
import io.consenso.engine.proto.EncodedMember;
import io.consenso.engine.proto.EncodedMembership;
import io.consenso.engine.proto.Part;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes a membership for log entries, snapshots and messages.
 *
 * @hidden
 */
@SuppressWarnings({"exports", "InvalidBlockTag"}) // only the engines of this project use the methods with ByteString
@Internal
public final class MembershipCodec {
    private MembershipCodec() {}

    /** Encodes a membership as the payload of the log entry that replaces the current one. */
    public static Bytes encode(Membership current, Membership next) {
        return Bytes.wrap(toBuilder(next).setReplaces(current.index()).build().toByteArray());
    }

    /** Encodes a membership as a field of a message. */
    public static ByteString toByteString(Membership membership) {
        return toBuilder(membership).build().toByteString();
    }

    private static EncodedMembership.Builder toBuilder(Membership membership) {
        EncodedMembership.Builder encoded = EncodedMembership.newBuilder()
                .setIndex(membership.index())
                .setNumbered(membership.numbered())
                .setStage(membership
                        .change()
                        .map(change -> change.isDecided() ? ChangeStage.DECIDED : ChangeStage.PREPARED)
                        .orElse(ChangeStage.NO_CHANGE));
        membership.members().forEach((peer, member) -> {
            EncodedMember.Builder one = encoded.addMembersBuilder()
                    .setPeer(peer.value())
                    .setNumber(member.number())
                    .setStorageId(member.storageId())
                    .setAddress(member.address())
                    .setWitness(member.isWitness())
                    .setNow(part(peer, membership.voters(), membership.learners()));
            membership.change().ifPresent(change -> one.setNext(part(peer, change.voters(), change.learners())));
        });
        return encoded;
    }

    private static Part part(PeerId peer, SortedSet<PeerId> voters, SortedSet<PeerId> learners) {
        return voters.contains(peer) ? Part.VOTER : learners.contains(peer) ? Part.LEARNER : Part.NONE;
    }

    /** Decodes a membership. Throws {@link IllegalArgumentException} if the bytes are invalid. */
    public static Membership decode(Bytes bytes) {
        return decode(ByteString.copyFrom(bytes.asByteBuffer()));
    }

    /** Decodes a membership. Throws {@link IllegalArgumentException} if the bytes are invalid. */
    public static Membership decode(ByteString bytes) {
        return decode(parse(bytes));
    }

    /**
     * Returns the membership after a committed log entry with this payload. This is the current one if the entry replaces
     * another one. A protocol that proposes several entries at once can commit such an entry: its proposer did not know
     * that the members had changed. All replicas must ignore it.
     */
    public static Membership after(Membership current, Bytes payload) {
        EncodedMembership logged = parse(ByteString.copyFrom(payload.asByteBuffer()));
        return logged.getReplaces() == current.index() ? decode(logged) : current;
    }

    private static EncodedMembership parse(ByteString bytes) {
        try {
            return EncodedMembership.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("cannot decode the members of the group", e);
        }
    }

    private static Membership decode(EncodedMembership encoded) {
        SortedMap<PeerId, Member> members = new TreeMap<>();
        Parts now = new Parts();
        Parts next = new Parts();
        for (EncodedMember one : encoded.getMembersList()) {
            PeerId peer = PeerId.of(one.getPeer());
            members.put(peer, new Member(one.getNumber(), one.getStorageId(), one.getAddress(), one.getWitness()));
            now.add(peer, one.getNow());
            next.add(peer, one.getNext());
        }
        Optional<Change> change = switch (encoded.getStage()) {
            case NO_CHANGE -> Optional.empty();
            case PREPARED -> Optional.of(new Change(next.voters, next.learners, false));
            case DECIDED -> Optional.of(new Change(next.voters, next.learners, true));
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown stage of a change of the members");
        };
        return new Membership(encoded.getIndex(), now.voters, now.learners, change, members, encoded.getNumbered());
    }

    private static final class Parts {
        final SortedSet<PeerId> voters = new TreeSet<>();
        final SortedSet<PeerId> learners = new TreeSet<>();

        void add(PeerId peer, Part part) {
            switch (part) {
                case VOTER -> voters.add(peer);
                case LEARNER -> learners.add(peer);
                case NONE -> {}
                case UNRECOGNIZED -> throw new IllegalArgumentException("unknown part of member " + peer);
            }
        }
    }
}
