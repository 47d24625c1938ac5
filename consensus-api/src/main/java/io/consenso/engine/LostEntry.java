// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An entry that a replica cannot read, and what its peers have in that place; see {@link EngineFactory#replace}.
 *
 * @param self the damaged replica
 * @param hardState the engine's part of its hard state
 * @param log its log. All entries after {@code index} can be read
 * @param index the index of the entry
 * @param intactIndex the last index before it whose epoch is not lost
 * @param reports at most one for each peer, all made after the damaged replica has stopped its engine
 */
public record LostEntry(
        PeerId self, Optional<Bytes> hardState, LogView log, long index, long intactIndex, List<Report> reports) {
    /** Copies the list. */
    public LostEntry {
        reports = List.copyOf(reports);
    }

    /**
     * The durable log of a peer that stores commands, at a time when it neither led nor knew a leader.
     *
     * @param peer its name
     * @param members its {@link Progress#membership()}; empty unless its engine runs and its storage is a member
     * @param commitIndex its commit index; 0 if {@code members} is empty
     * @param floorIndex the index of its floor
     * @param lastIndex its last index
     * @param epochs the epochs that it knows at the last index, the intact index, the lost index and the one after it
     * @param entry its entry at the lost index; empty if it has none, or has compacted it
     */
    public record Report(
            PeerId peer,
            Optional<Membership> members,
            long commitIndex,
            long floorIndex,
            long lastIndex,
            Map<Long, Long> epochs,
            Optional<Entry> entry) {
        /** Copies the map. */
        public Report {
            epochs = Map.copyOf(epochs);
        }

        /** Returns the epoch of the peer's entry or floor at this index, if it was reported. */
        public OptionalLong epochAt(long index) {
            Long epoch = epochs.get(index);
            return epoch == null ? OptionalLong.empty() : OptionalLong.of(epoch);
        }
    }

    /** Returns the epoch at an index of the damaged log; empty if there is no entry, or if its epoch is lost. */
    public OptionalLong epochAt(long at) {
        try {
            return log.epochAt(at);
        } catch (UncheckedIOException _) {
            return OptionalLong.empty();
        }
    }

    /** Returns whether the damaged replica and the peer are known to have the same epoch at this index. */
    public boolean agreesAt(Report report, long at) {
        return report.epochAt(at).isPresent() && report.epochAt(at).equals(epochAt(at));
    }

    /**
     * Returns the reports of all other voters that store commands, including the new voters of a decided change. Returns
     * an empty list unless each of them has reported as the member that {@code members} names.
     */
    public List<Report> ofAllVoters(Membership members) {
        Collection<PeerId> added = members.change()
                .filter(Membership.Change::isDecided)
                .<Collection<PeerId>>map(Membership.Change::voters)
                .orElse(List.of());
        List<PeerId> voters = members.members().keySet().stream()
                .filter(peer -> members.voters().contains(peer) || added.contains(peer))
                .filter(peer -> !peer.equals(self) && !members.isWitness(peer))
                .toList();
        List<Report> found = reports.stream()
                .filter(report -> voters.contains(report.peer()) && isOfMember(report, members))
                .toList();
        return found.size() == voters.size() ? found : List.of();
    }

    /** A new storage under the same name has another number. */
    private static boolean isOfMember(Report report, Membership members) {
        PeerId peer = report.peer();
        return report.members()
                .filter(own -> own.contains(peer)
                        && own.member(peer).number() == members.member(peer).number())
                .isPresent();
    }
}
