// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StartChecks;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.GroupConfig;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Protects a group that has outgrown its founders, which means that they are no longer a majority of its voters. Such a
 * group keeps all its data if the founders lose their disks. But the empty founders found a second group if no member
 * answers their {@link FoundingInquiry}. Loop lane only.
 *
 * <p>For example, a founds a group alone and adds b and c. From then on, a warns that it must be started with {@code join}.
 * If it is not, loses its disk and starts while b and c cannot be reached, it founds a second group. When b reaches it
 * again, a learns that the voters there are a, b and c. It stores that, halts, and does not start again.
 *
 * <p>Only a group that still depends on its founders gives way, and only to one that does not depend on them. So two groups
 * never stop each other.
 */
final class SecondGroupGuard {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.SecondGroupGuard");

    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final ReplicaLog log;
    private final StoredState stored;
    private boolean warns;

    SecondGroupGuard(ReplicaContext context, GroupSetup<?> setup, ReplicaLog log) {
        this.context = context;
        this.setup = setup;
        this.log = log;
        stored = log.stored();
    }

    /** Begins or ends the warning about the settings of this replica. */
    void onMembers(Membership members) {
        Set<PeerId> needed = new TreeSet<>(setup.foundersIfEmpty());
        needed.removeAll(context.formWithout());
        boolean isAtRisk =
                stored.peers().isListed() && needed.contains(context.self()) && !isMajority(needed, members.voters());
        if (isAtRisk && !warns) {
            String warning = "the settings let " + needed + " found the group, but they are no longer a majority of its"
                    + " voters. With empty disks, they could found a second group. Start " + context.self()
                    + " with join from now on, or with an autopilot";
            context.problems().report(HealthProblems.Kind.MINORITY_CAN_FOUND, warning);
            LOG.warn("{}: {}", context.name(), warning);
        } else if (!isAtRisk && warns) {
            context.problems().clear(HealthProblems.Kind.MINORITY_CAN_FOUND);
        }
        warns = isAtRisk;
    }

    /** Throws if the report of another group shows that the group of this replica is a second one. */
    void requireFirst(Hello report) {
        if (mayBeSecond() && isRelated(report) && hasOutgrownFounders(report) && isReal(report)) {
            stored.setRival(report.from());
            // If this write fails, the peer reports its group again after the restart.
            log.writeHardState();
            throw new IllegalStateException(StartChecks.secondGroup(context.self(), report.from()));
        }
    }

    /** Returns whether this group still depends on its founders, and no operator has restored or recovered it. */
    boolean mayBeSecond() {
        return stored.isMember()
                && group().getContinuationsCount() == 0
                && isMajority(founders(), stored.peers().voters());
    }

    /** Returns whether the other group has had the founders of this one, or has them now, with other storages. */
    boolean isRelated(Hello report) {
        return stored.isMember()
                && hasOtherOrigin(report)
                && (hasSameFounders(report) || founders().stream().allMatch(report::lists));
    }

    private boolean hasSameFounders(Hello report) {
        return GroupSetup.asFormed(report.header().getGroup()).equals(group());
    }

    private boolean hasOutgrownFounders(Hello report) {
        List<String> voters = report.header().getVotersList();
        return !voters.isEmpty()
                && !isMajority(founders().stream().map(PeerId::value).toList(), voters);
    }

    /**
     * A member without a leader may only be left over from a group that the operator has given up. Its report still
     * counts if a single lost disk explains the second group, because that is an ordinary accident.
     */
    private boolean isReal(Hello report) {
        return report.header().getHasLeader()
                || (hasSameFounders(report) && setup.foundersIfEmpty().size() == 1);
    }

    /** A later history of the same group has the same id. */
    private boolean hasOtherOrigin(Hello report) {
        return report.header().getGroupId() != context.identity().groupId()
                || stored.record().contradicts(report.record());
    }

    private GroupConfig group() {
        return stored.group().orElseThrow();
    }

    /** Returns the founders that have taken part. An agreed record lacks those in {@code formWithout}. */
    private Set<PeerId> founders() {
        return stored.record().isAgreed()
                ? stored.record().names()
                : stored.founders().orElseThrow().voters();
    }

    private static <T> boolean isMajority(Collection<T> some, Collection<T> voters) {
        return 2 * voters.stream().filter(some::contains).count() > voters.size();
    }
}
