// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

import io.consenso.engine.MembershipCodec;
import io.consenso.paxos.proto.AcceptHeader;
import io.consenso.paxos.proto.AcceptedBody;
import io.consenso.paxos.proto.ChosenBody;
import io.consenso.paxos.proto.Header;
import io.consenso.paxos.proto.HeartbeatBody;
import io.consenso.paxos.proto.HeartbeatReplyBody;
import io.consenso.paxos.proto.LearnReplyHeader;
import io.consenso.paxos.proto.LearnRequestBody;
import io.consenso.paxos.proto.NackBody;
import io.consenso.paxos.proto.PollBody;
import io.consenso.paxos.proto.PollReplyBody;
import io.consenso.paxos.proto.PrepareBody;
import io.consenso.paxos.proto.PromiseHeader;
import io.consenso.paxos.proto.ReadIndexBody;
import io.consenso.paxos.proto.ReadIndexReplyBody;
import io.consenso.paxos.proto.ReadProbeBody;
import io.consenso.paxos.proto.ReadProbeReplyBody;
import io.consenso.paxos.proto.SnapshotOfferBody;
import io.consenso.paxos.proto.TakeOverBody;

/** Encodes the header of a message. {@link HeaderReader} decodes it. */
final class HeaderWriter {
    private HeaderWriter() {}

    static Header header(Message message) {
        Header.Builder header = Header.newBuilder();
        switch (message) {
            case Message.Balloted m -> writeBalloted(header, m);
            case Message.LearnRequest m ->
                header.setLearnRequest(LearnRequestBody.newBuilder()
                        .setFirst(m.first())
                        .setLast(m.last())
                        .setHave(SlotLists.runs(m.have()))
                        .setBytesMax(m.bytesMax()));
            case Message.LearnReply m ->
                header.setLearnReply(LearnReplyHeader.newBuilder()
                        .setChosen(m.chosen())
                        .setSame(SlotLists.runs(m.same()))
                        .setEntries(EntryLists.ofAnyBallots(m.entries()))
                        .setHasMore(m.hasMore()));
            case Message.SnapshotOffer m -> header.setSnapshotOffer(offer(m));
            case Message.ReadIndexRequest m ->
                header.setReadIndexRequest(ReadIndexBody.newBuilder().setRequest(m.request()));
            case Message.ReadIndexReply m ->
                header.setReadIndexReply(
                        ReadIndexReplyBody.newBuilder().setRequest(m.request()).setIndex(m.index()));
            case Message.ReadIndexRefused m ->
                header.setReadIndexRefused(ReadIndexBody.newBuilder().setRequest(m.request()));
            case Message.ReadProbe m ->
                header.setReadProbe(ReadProbeBody.newBuilder().setProbe(m.probe()));
            case Message.ReadProbeReply m ->
                header.setReadProbeReply(ReadProbeReplyBody.newBuilder()
                        .setProbe(m.probe())
                        .setChosen(m.chosen())
                        .setLast(m.last()));
        }
        return header.build();
    }

    private static void writeBalloted(Header.Builder header, Message.Balloted message) {
        header.setBallot(message.ballot());
        switch (message) {
            case Message.Accept m ->
                header.setAccept(AcceptHeader.newBuilder()
                        .setWatermark(m.watermark())
                        .setEntries(EntryLists.ofOneBallot(m.ballot(), m.entries())));
            case Message.Accepted m ->
                header.setAccepted(
                        AcceptedBody.newBuilder().setChosen(m.chosen()).setSlots(SlotLists.slots(m.slots())));
            case Message.Heartbeat m ->
                header.setHeartbeat(
                        HeartbeatBody.newBuilder().setWatermark(m.watermark()).setRound(m.round()));
            case Message.HeartbeatReply m ->
                header.setHeartbeatReply(HeartbeatReplyBody.newBuilder()
                        .setRound(m.round())
                        .setChosen(m.chosen())
                        .setLast(m.last()));
            case Message.Chosen m -> header.setChosen(ChosenBody.newBuilder().setWatermark(m.watermark()));
            case Message.TakeOver m ->
                header.setTakeOver(
                        TakeOverBody.newBuilder().setWatermark(m.watermark()).setLast(m.last()));
            case Message.Poll m -> header.setPoll(PollBody.newBuilder().setAttempt(m.attempt()));
            case Message.PollReply m ->
                header.setPollReply(PollReplyBody.newBuilder()
                        .setAttempt(m.attempt())
                        .setGranted(m.granted())
                        .setChosen(m.chosen()));
            case Message.Prepare m ->
                header.setPrepare(PrepareBody.newBuilder()
                        .setFrom(m.from())
                        .setPredecessor(m.predecessor().orElse(Ballot.ZERO)));
            case Message.Promise m ->
                header.setPromise(PromiseHeader.newBuilder()
                        .setChosen(m.chosen())
                        .setFirst(m.first())
                        .setLast(m.last())
                        .setRecords(EntryLists.ofAnyBallots(m.records()))
                        .setFaulty(SlotLists.slots(m.faulty())));
            case Message.Nack m ->
                header.setNack(NackBody.newBuilder().setPromised(m.promised()).setChosen(m.chosen()));
        }
    }

    private static SnapshotOfferBody offer(Message.SnapshotOffer message) {
        return SnapshotOfferBody.newBuilder()
                .setChosen(message.chosen())
                .setIndex(message.meta().index())
                .setBallot(message.meta().epoch())
                .setMembership(MembershipCodec.toByteString(message.meta().membership()))
                .build();
    }
}
