// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.LostEntry.Report;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.proto.EntryQuestion;
import io.consenso.runtime.proto.EntryReport;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes and reads the answer to the question of a peer about one of its damaged entries. */
final class EntryReports {
    private EntryReports() {}

    /**
     * Returns what the log has in the place of the entry; empty if it cannot be read here either.
     *
     * @param members empty unless the engine runs and this storage is a member
     */
    @SuppressWarnings("EnumOrdinal") // the order of the kinds is part of the format
    static Optional<EntryReport> write(EntryQuestion question, LogView log, Optional<Membership> members) {
        long index = question.getIndex();
        if (index < 1 || index == Long.MAX_VALUE) {
            return Optional.empty();
        }
        EntryReport.Builder report = EntryReport.newBuilder()
                .setId(question.getId())
                .setFloorIndex(log.floor().index())
                .setLastIndex(log.lastIndex());
        try {
            for (Entry entry : log.entries(index, index + 1, 1)) {
                report.setKind(entry.kind().ordinal())
                        .setPayload(
                                UnsafeByteOperations.unsafeWrap(entry.payload().toArray()));
            }
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
        for (long at : List.of(question.getIntactIndex(), index, index + 1, log.lastIndex())) {
            epochAt(log, at)
                    .ifPresent(epoch ->
                            report.addEpochs(LogEnd.newBuilder().setIndex(at).setEpoch(epoch)));
        }
        members.ifPresent(known -> report.setMembership(MembershipCodec.toByteString(known)));
        return Optional.of(report.build());
    }

    /** Returns empty if there is no such entry, or if its epoch is lost. */
    static OptionalLong epochAt(LogView log, long index) {
        try {
            return log.epochAt(index);
        } catch (UncheckedIOException _) {
            return OptionalLong.empty();
        }
    }

    /** Reads the answer to a question about the entry at this index. */
    static Report read(PeerId from, EntryReport report, long index, long commitIndex) throws MalformedFrameException {
        Map<Long, Long> epochs = new HashMap<>();
        report.getEpochsList().forEach(position -> epochs.put(position.getIndex(), position.getEpoch()));
        try {
            Optional<Membership> members = report.hasMembership()
                    ? Optional.of(MembershipCodec.decode(report.getMembership()))
                    : Optional.empty();
            return new Report(
                    from,
                    members,
                    members.isPresent() ? commitIndex : 0,
                    report.getFloorIndex(),
                    report.getLastIndex(),
                    epochs,
                    entry(report, index, epochs.getOrDefault(index, 0L)));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("invalid report on an entry: " + e.getMessage());
        }
    }

    private static Optional<Entry> entry(EntryReport report, long index, long epoch) {
        if (!report.hasKind()) {
            return Optional.empty();
        }
        Entry.Kind[] kinds = Entry.Kind.values();
        int kind = report.getKind();
        if (kind < 0 || kind >= kinds.length || kinds[kind] == Entry.Kind.OMITTED) {
            throw new IllegalArgumentException("kind " + kind);
        }
        return Optional.of(new Entry(
                index, epoch, kinds[kind], Bytes.wrap(report.getPayload().toByteArray())));
    }
}
