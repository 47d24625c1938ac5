// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.internal.FieldWriter.idAndNumbers;
import static io.consenso.internal.FieldWriter.listSize;
import static io.consenso.internal.FieldWriter.nestedSize;
import static io.consenso.internal.FieldWriter.numberSize;
import static io.consenso.internal.FieldWriter.numbers;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.engine.parts.EntryReader;
import io.consenso.internal.FieldReader;
import io.consenso.internal.FieldWriter;
import io.consenso.raft.proto.Header;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the messages of steady replication and of reads without the generated code, which allocates
 * several times as much. The bytes are the same. Both methods return null for all else, including all that is invalid:
 * {@link HeaderWriter} and {@link HeaderReader} handle every message.
 */
final class FrequentFrames {
    private FrequentFrames() {}

    static @Nullable Frame encode(Message message) {
        return switch (message) {
            case Message.Append m ->
                m.entries().size() == 1 ? encodeAppend(m, m.entries().getFirst()) : null;
            case Message.AppendAccepted m -> numbers(m.term(), Header.APPEND_ACCEPTED_FIELD_NUMBER, m.match(), 0, 0);
            case Message.CommitNotice m -> numbers(m.term(), Header.COMMIT_NOTICE_FIELD_NUMBER, m.commit(), 0, 0);
            case Message.Heartbeat m -> numbers(m.term(), Header.HEARTBEAT_FIELD_NUMBER, m.commit(), m.round(), 0);
            case Message.HeartbeatReply m -> numbers(m.term(), Header.HEARTBEAT_REPLY_FIELD_NUMBER, m.round(), 0, 0);
            case Message.ReadIndexRequest m ->
                idAndNumbers(m.term(), Header.READ_INDEX_REQUEST_FIELD_NUMBER, m.request(), 0, 0);
            case Message.ReadIndexReply m ->
                idAndNumbers(m.term(), Header.READ_INDEX_REPLY_FIELD_NUMBER, m.request(), m.index(), 0);
            case Message.AppendRejected _,
                    Message.ElectionRequest _,
                    Message.PreVoteReply _,
                    Message.MissingEntries _,
                    Message.VoteReply _,
                    Message.TimeoutNow _,
                    Message.ReadIndexRefused _,
                    Message.SnapshotOffer _,
                    Message.SnapshotInstalled _,
                    Message.TermNotice _,
                    Message.Removed _ -> null;
        };
    }

    private static Frame encodeAppend(Message.Append append, Entry entry) {
        LogPosition previous = append.previous();
        int kind = EntryReader.number(entry.kind());
        int length = entry.payload().length();
        int previousSize = numberSize(previous.index()) + numberSize(previous.epoch());
        int entrySize = listSize(entry.epoch()) + listSize(kind) + listSize(length);
        int size = nestedSize(previousSize) + numberSize(append.commit()) + entrySize;
        return FieldWriter.header(append.term(), Header.APPEND_FIELD_NUMBER, size)
                .nested(1, previousSize)
                .number(1, previous.index())
                .number(2, previous.epoch())
                .number(2, append.commit())
                .listOf(3, entry.epoch())
                .listOf(4, kind)
                .listOf(5, length)
                .toFrame(entry.payload());
    }

    static @Nullable Message decode(Bytes frame) {
        FieldReader in = new FieldReader(frame);
        long term = in.number(1);
        int body = in.body();
        if (body == Header.APPEND_FIELD_NUMBER) {
            return decodeAppend(term, in);
        }
        Message message = switch (body) {
            case Header.APPEND_ACCEPTED_FIELD_NUMBER -> new Message.AppendAccepted(term, in.number(1));
            case Header.COMMIT_NOTICE_FIELD_NUMBER -> new Message.CommitNotice(term, in.number(1));
            case Header.HEARTBEAT_FIELD_NUMBER -> new Message.Heartbeat(term, in.number(1), in.number(2));
            case Header.HEARTBEAT_REPLY_FIELD_NUMBER -> new Message.HeartbeatReply(term, in.number(1));
            case Header.READ_INDEX_REQUEST_FIELD_NUMBER -> new Message.ReadIndexRequest(term, in.id(1));
            case Header.READ_INDEX_REPLY_FIELD_NUMBER -> new Message.ReadIndexReply(term, in.id(1), in.number(2));
            default -> null;
        };
        return in.isComplete() ? message : null;
    }

    private static @Nullable Message decodeAppend(long term, FieldReader in) {
        in.enter(1);
        LogPosition previous = new LogPosition(in.number(1), in.number(2));
        in.leave();
        long commit = in.number(2);
        long entryTerm = in.onlyElement(3);
        in.expect(previous.epoch() <= entryTerm && entryTerm <= term);
        Entry entry = in.entry(previous.index() + 1, entryTerm, in.onlyElement(4), in.onlyElement(5));
        return entry == null ? null : new Message.Append(term, previous, commit, List.of(entry));
    }
}
