// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a stopped node has of a partition or of the directory. The nodes of a recovery exchange it as JSON.
 *
 * @param histories see {@link StoredGroup#histories}
 * @param isMember whether this storage is among the members in its own log
 * @param members the stored address of each member, also of those without a vote
 * @param quorums the voters, and during a joint change also the next ones. An election needs a majority of each
 * @param problem why the copy cannot be judged. Then only the group and the node are known
 */
public record SurvivingCopy(
        String group,
        String node,
        long groupId,
        List<Long> histories,
        boolean isMember,
        Map<String, String> members,
        List<List<String>> quorums,
        LogEnd log,
        @Nullable String problem) {
    private static final String BACKUP = "it is a restored backup";

    /** The last entry, the last one that is known to be committed, and how many are missing between them. */
    public record LogEnd(long epoch, long index, long committedIndex, long missing) {
        /** Returns whether this log has no gap among the entries that the other one knows to be committed. */
        boolean covers(LogEnd other) {
            return (missing == 0 ? index : committedIndex) >= other.committedIndex;
        }
    }

    /**
     * Verifies and describes the data of a group. Returns empty if the replica has never had any.
     *
     * @throws IllegalArgumentException if its engine has other settings than the defaults
     */
    public static Optional<SurvivingCopy> read(Node node, ReadOnlyStorage storage, String group) {
        String problem;
        try {
            Optional<Storage.Damage> damage = storage.verify(group);
            if (damage.isPresent()) {
                problem = damage.get().cause();
            } else if (new StoredGroup(storage, group).isOutvoted()) {
                problem = "its state differs from that of the other members";
            } else if (new StoredPartitions(storage).hasRun(group)) {
                StoredGroup stored = new StoredGroup(storage, group);
                return Optional.of(of(group, stored, survivor(node, stored).check()));
            } else if (storage.snapshots(group).latest().isPresent()) {
                problem = BACKUP;
            } else {
                return Optional.empty();
            }
        } catch (IOException e) {
            problem = ForeignText.reason(e);
        }
        return Optional.of(new SurvivingCopy(
                group, node.self().value(), 0, List.of(), false, Map.of(), List.of(), new LogEnd(0, 0, 0, 0), problem));
    }

    /** Returns the replica with the engine that has written it. It does not ask the other members. */
    public static SurvivingReplica survivor(Node node, StoredGroup stored) throws IOException {
        return stored.survivorWithoutAsking(
                node, stored.engine().equals(Paxos.engine().name()) ? Paxos.engine() : Raft.engine());
    }

    private static SurvivingCopy of(String group, StoredGroup stored, SurvivingReplica.Report report)
            throws IOException {
        Membership members = report.members();
        List<List<String>> quorums = Stream.concat(
                        Stream.of(members.voters()),
                        members.change().filter(Membership.Change::isDecided).map(Membership.Change::voters).stream())
                .map(voters -> voters.stream().map(PeerId::value).toList())
                .toList();
        Map<String, String> addresses = new TreeMap<>();
        members.members().forEach((peer, member) -> addresses.put(peer.value(), member.address()));
        return new SurvivingCopy(
                group,
                report.self().value(),
                stored.groupId(),
                stored.histories(),
                report.refusal().isEmpty(),
                addresses,
                quorums,
                new LogEnd(report.last().epoch(), report.last().index(), report.committedIndex(), report.missing()),
                null);
    }

    boolean isBackup() {
        return BACKUP.equals(problem);
    }

    /** Returns whether the other copy has the history of this one, or one that has replaced it. */
    boolean leadsTo(SurvivingCopy other) {
        return histories.equals(other.histories.stream().limit(histories.size()).toList());
    }
}
