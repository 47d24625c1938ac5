// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.runtime.internal.history.commandlog.StoredHistory;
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
 * @param fixedQuorum how many voters the engine needs instead, or 0 if it uses majorities
 * @param endedBy the take-over that has ended this history, if the copy knows of one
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
        int fixedQuorum,
        LogEnd log,
        @Nullable String endedBy,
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
     * @throws IllegalArgumentException if the group has an engine of its own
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
                return Optional.of(of(group, storage, survivor(node, stored).check()));
            } else if (storage.snapshots(group).latest().isPresent()) {
                problem = BACKUP;
            } else {
                return Optional.empty();
            }
        } catch (IOException e) {
            problem = ForeignText.reason(e);
        }
        return Optional.of(new SurvivingCopy(
                group,
                node.self().value(),
                0,
                List.of(),
                false,
                Map.of(),
                List.of(),
                0,
                new LogEnd(0, 0, 0, 0),
                null,
                problem));
    }

    /** Returns the replica with the engine that has written it. It does not ask the other members. */
    public static SurvivingReplica survivor(Node node, StoredGroup stored) throws IOException {
        return stored.survivorWithoutAsking(node, StoredEngine.of(stored));
    }

    private static SurvivingCopy of(String group, Storage storage, SurvivingReplica.Report report) throws IOException {
        StoredGroup stored = new StoredGroup(storage, group);
        Membership members = report.members();
        List<List<String>> quorums = Stream.concat(
                        Stream.of(members.voters()),
                        members.change().filter(Membership.Change::isDecided).map(Membership.Change::voters).stream())
                .map(voters -> voters.stream().map(PeerId::value).toList())
                .toList();
        Map<String, String> addresses = new TreeMap<>();
        members.members().forEach((peer, member) -> addresses.put(peer.value(), member.address()));
        EngineFactory<?> engine = StoredEngine.of(stored);
        Membership voters = Membership.of(members.voters());
        int needed = Math.max(engine.electionQuorum(voters), engine.writeQuorum(voters));
        long sealed = members.isWitness(report.self()) ? 0 : new StoredHistory(storage, group).committedIndex();
        long committed =
                Math.max(report.committedIndex(), Math.min(sealed, report.last().index()));
        return new SurvivingCopy(
                group,
                report.self().value(),
                stored.groupId(),
                stored.histories(),
                report.refusal().isEmpty(),
                addresses,
                quorums,
                needed == voters.voters().size() / 2 + 1 ? 0 : needed,
                new LogEnd(report.last().epoch(), report.last().index(), committed, report.missing()),
                stored.endedBy().orElse(null),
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
