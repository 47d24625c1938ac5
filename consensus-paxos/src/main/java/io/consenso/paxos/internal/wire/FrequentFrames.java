// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

import static io.consenso.internal.FieldWriter.idAndNumbers;
import static io.consenso.internal.FieldWriter.listSize;
import static io.consenso.internal.FieldWriter.nestedSize;
import static io.consenso.internal.FieldWriter.numberSize;
import static io.consenso.internal.FieldWriter.numbers;

import io.consenso.Bytes;
import io.consenso.engine.parts.EntryReader;
import io.consenso.internal.FieldReader;
import io.consenso.internal.FieldWriter;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.paxos.proto.Header;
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
            case Message.Accept m ->
                m.entries().size() == 1 ? encodeAccept(m, m.entries().getFirst()) : null;
            case Message.Accepted m ->
                m.slots().size() == 1 ? encodeAccepted(m, m.slots().getFirst()) : null;
            case Message.Chosen m -> numbers(m.ballot(), Header.CHOSEN_FIELD_NUMBER, m.watermark(), 0, 0);
            case Message.Heartbeat m -> numbers(m.ballot(), Header.HEARTBEAT_FIELD_NUMBER, m.watermark(), m.round(), 0);
            case Message.HeartbeatReply m ->
                numbers(m.ballot(), Header.HEARTBEAT_REPLY_FIELD_NUMBER, m.round(), m.chosen(), m.last());
            case Message.ReadIndexRequest m ->
                idAndNumbers(Ballot.ZERO, Header.READ_INDEX_REQUEST_FIELD_NUMBER, m.request(), 0, 0);
            case Message.ReadIndexReply m ->
                idAndNumbers(Ballot.ZERO, Header.READ_INDEX_REPLY_FIELD_NUMBER, m.request(), m.index(), 0);
            case Message.ReadProbe m -> idAndNumbers(Ballot.ZERO, Header.READ_PROBE_FIELD_NUMBER, m.probe(), 0, 0);
            case Message.ReadProbeReply m ->
                idAndNumbers(Ballot.ZERO, Header.READ_PROBE_REPLY_FIELD_NUMBER, m.probe(), m.chosen(), m.last());
            case Message.Poll _,
                    Message.PollReply _,
                    Message.Prepare _,
                    Message.Promise _,
                    Message.Nack _,
                    Message.TakeOver _,
                    Message.LearnRequest _,
                    Message.LearnReply _,
                    Message.SnapshotOffer _,
                    Message.ReadIndexRefused _ -> null;
        };
    }

    private static @Nullable Frame encodeAccept(Message.Accept accept, Entry entry) {
        if (entry.epoch() != accept.ballot()) {
            return null;
        }
        long skipped = entry.index() - 1;
        int kind = EntryReader.number(entry.kind());
        int length = entry.payload().length();
        int entrySize = listSize(skipped) + listSize(kind) + listSize(length);
        int size = numberSize(accept.watermark()) + nestedSize(entrySize);
        return FieldWriter.header(accept.ballot(), Header.ACCEPT_FIELD_NUMBER, size)
                .number(1, accept.watermark())
                .nested(2, entrySize)
                .listOf(1, skipped)
                .listOf(3, kind)
                .listOf(4, length)
                .toFrame(entry.payload());
    }

    private static @Nullable Frame encodeAccepted(Message.Accepted accepted, Slots slots) {
        if (slots.first() < 1 || slots.last() < slots.first()) {
            return null;
        }
        long more = slots.last() - slots.first();
        int slotsSize = listSize(slots.first()) + listSize(more);
        int size = numberSize(accepted.chosen()) + nestedSize(slotsSize);
        return FieldWriter.header(accepted.ballot(), Header.ACCEPTED_FIELD_NUMBER, size)
                .number(1, accepted.chosen())
                .nested(2, slotsSize)
                .listOf(1, slots.first())
                .listOf(2, more)
                .toFrame(Bytes.EMPTY);
    }

    static @Nullable Message decode(Bytes frame) {
        FieldReader in = new FieldReader(frame);
        long ballot = in.number(1);
        int body = in.body();
        if (body == Header.ACCEPT_FIELD_NUMBER) {
            return decodeAccept(ballot, in);
        }
        Message message = ballot == Ballot.ZERO ? decodeRead(body, in) : decodePhase2(ballot, body, in);
        return in.isComplete() ? message : null;
    }

    private static @Nullable Message decodeAccept(long ballot, FieldReader in) {
        long watermark = in.number(1);
        in.enter(2);
        long skipped = in.onlyElement(1);
        long kind = in.onlyElement(3);
        long length = in.onlyElement(4);
        in.leave();
        Entry entry = in.entry(skipped + 1, ballot, kind, length);
        return entry == null ? null : new Message.Accept(ballot, watermark, List.of(entry));
    }

    private static @Nullable Message decodePhase2(long ballot, int body, FieldReader in) {
        return switch (body) {
            case Header.ACCEPTED_FIELD_NUMBER -> new Message.Accepted(ballot, in.number(1), List.of(decodeSlots(in)));
            case Header.CHOSEN_FIELD_NUMBER -> new Message.Chosen(ballot, in.number(1));
            case Header.HEARTBEAT_FIELD_NUMBER -> new Message.Heartbeat(ballot, in.number(1), in.number(2));
            case Header.HEARTBEAT_REPLY_FIELD_NUMBER ->
                new Message.HeartbeatReply(ballot, in.number(1), in.number(2), in.number(3));
            default -> null;
        };
    }

    private static Slots decodeSlots(FieldReader in) {
        in.enter(2);
        long first = in.onlyElement(1);
        long more = in.onlyElement(2);
        in.leave();
        in.expect(first >= 1 && more <= Long.MAX_VALUE - first);
        return new Slots(first, first + more);
    }

    private static @Nullable Message decodeRead(int body, FieldReader in) {
        return switch (body) {
            case Header.READ_INDEX_REQUEST_FIELD_NUMBER -> new Message.ReadIndexRequest(in.id(1));
            case Header.READ_INDEX_REPLY_FIELD_NUMBER -> new Message.ReadIndexReply(in.id(1), in.number(2));
            case Header.READ_PROBE_FIELD_NUMBER -> new Message.ReadProbe(in.id(1));
            case Header.READ_PROBE_REPLY_FIELD_NUMBER ->
                new Message.ReadProbeReply(in.id(1), in.number(2), in.number(3));
            default -> null;
        };
    }
}
