// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import com.google.protobuf.ByteString;
import io.consenso.LogPosition;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.parts.EntryReader;
import io.consenso.raft.proto.AppendAcceptedBody;
import io.consenso.raft.proto.AppendHeader;
import io.consenso.raft.proto.AppendRejectedBody;
import io.consenso.raft.proto.CommitNoticeBody;
import io.consenso.raft.proto.Header;
import io.consenso.raft.proto.HeartbeatBody;
import io.consenso.raft.proto.HeartbeatReplyBody;
import io.consenso.raft.proto.Position;
import io.consenso.raft.proto.PreVoteReplyBody;
import io.consenso.raft.proto.ReadIndexBody;
import io.consenso.raft.proto.ReadIndexReplyBody;
import io.consenso.raft.proto.RemovedBody;
import io.consenso.raft.proto.SnapshotInstalledBody;
import io.consenso.raft.proto.SnapshotOfferBody;
import io.consenso.raft.proto.TermNoticeBody;
import io.consenso.raft.proto.VoteReplyBody;
import io.consenso.spi.Entry;
import java.util.List;

/** Encodes the header of a message. {@link HeaderReader} decodes it. */
final class HeaderWriter {
    private HeaderWriter() {}

    static Header header(Message message) {
        Header.Builder header = Header.newBuilder().setTerm(message.term());
        switch (message) {
            case Message.Append m ->
                header.setAppend(append(m.previous(), m.entries()).setCommit(m.commit()));
            case Message.AppendAccepted m ->
                header.setAppendAccepted(AppendAcceptedBody.newBuilder().setMatch(m.match()));
            case Message.AppendRejected m ->
                header.setAppendRejected(AppendRejectedBody.newBuilder()
                        .setPreviousIndex(m.previousIndex())
                        .setConflict(position(m.conflict())));
            case Message.Heartbeat m ->
                header.setHeartbeat(
                        HeartbeatBody.newBuilder().setCommit(m.commit()).setRound(m.round()));
            case Message.HeartbeatReply m ->
                header.setHeartbeatReply(HeartbeatReplyBody.newBuilder().setRound(m.round()));
            case Message.CommitNotice m ->
                header.setCommitNotice(CommitNoticeBody.newBuilder().setCommit(m.commit()));
            case Message.RequestPreVote m -> header.setRequestPreVote(position(m.last()));
            case Message.PreVoteReply m ->
                header.setPreVoteReply(PreVoteReplyBody.newBuilder().setGranted(m.granted()));
            case Message.MissingEntries m -> header.setPreVoteReply(refusal(m));
            case Message.RequestVote m -> header.setRequestVote(position(m.last()));
            case Message.RequestTransferVote m -> header.setRequestTransferVote(position(m.last()));
            case Message.VoteReply m ->
                header.setVoteReply(VoteReplyBody.newBuilder().setGranted(m.granted()));
            case Message.TimeoutNow m -> header.setTimeoutNow(position(m.last()));
            case Message.ReadIndexRequest m ->
                header.setReadIndexRequest(ReadIndexBody.newBuilder().setRequest(m.request()));
            case Message.ReadIndexReply m ->
                header.setReadIndexReply(
                        ReadIndexReplyBody.newBuilder().setRequest(m.request()).setIndex(m.index()));
            case Message.ReadIndexRefused m ->
                header.setReadIndexRefused(ReadIndexBody.newBuilder().setRequest(m.request()));
            case Message.SnapshotOffer m -> header.setSnapshotOffer(offer(m.meta()));
            case Message.SnapshotInstalled m ->
                header.setSnapshotInstalled(SnapshotInstalledBody.newBuilder().setIndex(m.index()));
            case Message.Removed m ->
                header.setRemoved(RemovedBody.newBuilder().setMembership(MembershipCodec.toByteString(m.members())));
            case Message.TermNotice _ -> header.setTermNotice(TermNoticeBody.getDefaultInstance());
        }
        return header.build();
    }

    private static PreVoteReplyBody.Builder refusal(Message.MissingEntries message) {
        List<ByteString> payloads = message.entries().stream()
                .map(entry -> ByteString.copyFrom(entry.payload().toArray()))
                .toList();
        return PreVoteReplyBody.newBuilder()
                .setMissing(append(message.previous(), message.entries()))
                .setMissingPayloads(ByteString.copyFrom(payloads));
    }

    private static AppendHeader.Builder append(LogPosition previous, List<Entry> entries) {
        AppendHeader.Builder append = AppendHeader.newBuilder().setPrevious(position(previous));
        for (Entry entry : entries) {
            append.addEntryTerm(entry.epoch())
                    .addEntryKind(EntryReader.number(entry.kind()))
                    .addPayloadLength(entry.payload().length());
        }
        return append;
    }

    private static Position position(LogPosition position) {
        return Position.newBuilder()
                .setIndex(position.index())
                .setTerm(position.epoch())
                .build();
    }

    private static SnapshotOfferBody offer(SnapshotMeta meta) {
        return SnapshotOfferBody.newBuilder()
                .setLast(position(meta.position()))
                .setMembership(MembershipCodec.toByteString(meta.membership()))
                .build();
    }
}
