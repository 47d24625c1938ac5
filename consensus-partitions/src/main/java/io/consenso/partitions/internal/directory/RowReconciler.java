// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Members;
import io.consenso.partitions.proto.Row;
import java.util.List;
import java.util.Set;

/** Brings a row in line with what its partition has committed. The partition is always right. */
final class RowReconciler {
    private final ClusterView view;
    private final ReportIndex reportIndex;
    private final boolean isFounded;
    private final boolean hasHeardAll;

    RowReconciler(ClusterView view) {
        this.view = view;
        reportIndex = view.reportIndex();
        isFounded = view.isFounded();
        hasHeardAll = view.hasHeardAll();
    }

    Row apply(Row row) {
        boolean isDirectory = row.getPartition() == Names.DIRECTORY;
        if (!isDirectory && !isFounded && !hasHeardAll) {
            // A silent node may know that the founding has ended.
            return row;
        }
        // Rule 2: a backup from before the end of the founding may name a group that was replaced before it served.
        boolean isTentative = isFounded && !view.table().header().getFounded() && !view.isConfirmed(row);
        Row corrected =
                isTentative && !isDirectory ? row.toBuilder().clearIdentity().build() : row;
        for (Holding holding : reportIndex.of(row.getPartition()).values()) {
            if (holding.getLeads()
                    && holding.hasMembers()
                    && (!isDirectory || !Identities.differ(holding.getIdentity(), view.identity()))) {
                corrected = onLeaderReport(corrected, holding);
            }
        }
        return isDirectory ? corrected : withBackup(corrected);
    }

    private Row onLeaderReport(Row row, Holding leader) {
        Members members = leader.getMembers();
        if (!row.hasIdentity() || !Identities.confirms(leader.getIdentity(), row.getIdentity())) {
            return isSuccessor(row, leader) ? adopt(row, leader) : row;
        } else if (members.getIndex() < row.getMembersIndex()) {
            return row;
        }
        if (!view.isConfirmed(row) || row.getRestoring()) {
            return reset(row, leader).build();
        }
        List<String> voters = members.getVotersList();
        return (explains(row, voters) ? copy(row, leader) : reset(row, leader))
                .addAllLost(lost(row, voters))
                .build();
    }

    /** Returns the holders that have left without a successor, until they or others have filled their places. */
    private static List<String> lost(Row row, List<String> voters) {
        Set<String> former = Table.holdersAnd(row, row.getLostList());
        boolean isPlanned = voters.equals(row.getWantedList());
        return former.containsAll(voters) ? Table.without(isPlanned ? row.getLostList() : former, voters) : List.of();
    }

    /**
     * Returns whether the step in the row can have led to these voters: the row names all of them, and no wanted holder
     * has left. Otherwise an earlier list may have made the change, and the row must be reset (rules 1 and 4).
     *
     * <p>The reset also takes a wanted holder that has left off the list. That node must confirm its deletion before it
     * gets the partition again, because even its report of an empty replica may be outdated.
     */
    private static boolean explains(Row row, List<String> voters) {
        return Table.named(row).containsAll(voters)
                && Table.without(row.getHoldersList(), voters).stream().noneMatch(row.getWantedList()::contains);
    }

    /** Returns whether the group of this leader takes the place of the one in the row. */
    private boolean isSuccessor(Row row, Holding leader) {
        if (row.getPartition() == Names.DIRECTORY) {
            return true;
        } else if (reportIndex.leader(row).isPresent()) {
            return false;
        } else if (!isFounded) {
            // No group has served yet.
            return true;
        }
        boolean isNewHistory = Identities.isNewHistory(leader.getIdentity(), row.getFormerList());
        long knownId = row.getIdentity().getGroupId();
        if (knownId != 0 && knownId == leader.getIdentity().getGroupId()) {
            return isNewHistory;
        }
        // Rule 2: a group that was founded later never replaces the one that has served.
        boolean mayHaveServed = leader.getServes()
                || (knownId == 0
                        && hasHeardAll
                        && reportIndex.of(row.getPartition()).values().stream()
                                .filter(Holding::getServes)
                                .noneMatch(other -> Identities.differ(other.getIdentity(), leader.getIdentity())));
        return (isNewHistory && row.getRestoring()) || (mayHaveServed && (knownId == 0 || !view.isConfirmed(row)));
    }

    private Row adopt(Row row, Holding leader) {
        if (!isFounded
                && view.isConfirmed(row)
                && explains(row, leader.getMembers().getVotersList())) {
            return copy(row, leader).build();
        }
        Row.Builder next = reset(row, leader);
        if (row.hasIdentity()) {
            next.clearFormer().addAllFormer(Identities.plus(row.getFormerList(), row.getIdentity()));
        }
        return next.build();
    }

    private static Row.Builder copy(Row row, Holding leader) {
        return row.toBuilder()
                .setIdentity(leader.getIdentity())
                .setMembersIndex(leader.getMembers().getIndex())
                .clearLost()
                .clearHolders()
                .addAllHolders(leader.getMembers().getVotersList());
    }

    /** Drops the step in the row, which belongs to another state of the partition. */
    private Row.Builder reset(Row row, Holding leader) {
        return begin(copy(row, leader), leader.getMembers().getVotersList());
    }

    private Row.Builder begin(Row.Builder row, List<String> wanted) {
        return row.clearWanted()
                .addAllWanted(wanted)
                .clearRestoring()
                .setConfirmedIn(view.identity().getHistoryId());
    }

    /** A backup counts only if it is the only one, and no wanted node has other data of the partition. */
    private Row withBackup(Row row) {
        List<String> backups = reportIndex.at(row.getPartition(), Holding.Stage.RESTORED);
        return backups.size() == 1 && hasHeardAll && !reportIndex.hasGroup(row.getPartition())
                ? begin(row.toBuilder().clearHolders().clearLost(), backups)
                        .setRestoring(true)
                        .build()
                : row;
    }
}
