// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

import io.consenso.Bytes;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.parts.EntryReader;
import io.consenso.paxos.proto.EntryList;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * Encodes and decodes lists of entries without their payloads. The slots ascend and may have gaps. A slot that directly
 * follows the one before, and a ballot equal to the one before, take one byte each.
 */
public final class EntryLists {
    private EntryLists() {}

    /**
     * Splits entries into messages of at most {@code bytesMax}. A larger entry gets a message of its own. Returns one
     * empty message if there are no entries.
     */
    public static List<List<Entry>> split(Collection<Entry> entries, long bytesMax) {
        List<List<Entry>> messages = new ArrayList<>(1);
        List<Entry> message = new ArrayList<>(entries.size());
        long bytes = 0;
        for (Entry entry : entries) {
            if (!message.isEmpty() && bytes + entry.size() > bytesMax) {
                messages.add(message);
                message = new ArrayList<>();
                bytes = 0;
            }
            message.add(entry);
            bytes += entry.size();
        }
        messages.add(message);
        return messages;
    }

    /** Encodes entries that all have the ballot of the message header. */
    static EntryList ofOneBallot(long ballot, List<Entry> entries) {
        for (Entry entry : entries) {
            InvariantViolation.check(
                    entry.epoch() == ballot, "the ballot of an entry differs from the ballot of its message");
        }
        return withoutBallots(entries).build();
    }

    /** Encodes entries that may have different ballots. */
    static EntryList ofAnyBallots(List<Entry> entries) {
        EntryList.Builder list = withoutBallots(entries);
        long before = Ballot.ZERO;
        for (Entry entry : entries) {
            list.addBallot(entry.epoch() == before ? Ballot.ZERO : entry.epoch());
            before = entry.epoch();
        }
        return list.build();
    }

    private static EntryList.Builder withoutBallots(List<Entry> entries) {
        EntryList.Builder list = EntryList.newBuilder();
        long before = 0;
        for (Entry entry : entries) {
            InvariantViolation.check(entry.index() > before, "the slots of the entries do not ascend");
            list.addSkipped(entry.index() - before - 1)
                    .addKind(EntryReader.number(entry.kind()))
                    .addPayloadLength(entry.payload().length());
            before = entry.index();
        }
        return list;
    }

    /**
     * Decodes a list that {@link #ofOneBallot} has written. Throws {@link IllegalArgumentException} for any other list.
     */
    static List<Entry> readOfOneBallot(long ballot, EntryList list, Bytes payloads) {
        HeaderReader.require(list.getBallotCount() == 0, "an entry has a ballot of its own");
        return read(list, _ -> ballot, payloads);
    }

    /**
     * Decodes a list that {@link #ofAnyBallots} has written. Throws {@link IllegalArgumentException} for any other
     * list.
     */
    static List<Entry> readOfAnyBallots(EntryList list, Bytes payloads) {
        long[] ballots = new long[list.getBallotCount()];
        long before = Ballot.ZERO;
        for (int i = 0; i < ballots.length; i++) {
            before = list.getBallot(i) == Ballot.ZERO ? before : list.getBallot(i);
            ballots[i] = before;
        }
        HeaderReader.require(
                list.getSkippedCount() == ballots.length, "the lists of entry fields have different lengths");
        return read(list, position -> ballots[position], payloads);
    }

    private static List<Entry> read(EntryList list, IntToLongFunction ballots, Bytes payloads) {
        int count = list.getSkippedCount();
        HeaderReader.require(
                count == list.getKindCount() && count == list.getPayloadLengthCount(),
                "the lists of entry fields have different lengths");
        EntryReader reader = new EntryReader(payloads);
        List<Entry> entries = new ArrayList<>(count);
        long slot = 0;
        for (int i = 0; i < count; i++) {
            long skipped = HeaderReader.natural(list.getSkipped(i));
            HeaderReader.require(skipped < Long.MAX_VALUE - slot, "a slot number is too large");
            slot += 1 + skipped;
            entries.add(reader.next(slot, ballots.applyAsLong(i), list.getKind(i), list.getPayloadLength(i)));
        }
        reader.end();
        return entries;
    }
}
