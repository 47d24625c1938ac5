// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.bootstrap.StorageMismatches;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether this replica may remove a voter with a lost storage on its own, because no leader can. Loop lane
 * only.
 *
 * <p>That is safe if the group has no third member, and this replica is in every quorum. It then has all committed
 * entries and has seen all promises, and the lost storage can decide nothing without it. That must also hold for each
 * change of the members in its log, because the change may have been completed elsewhere. The group keeps its history
 * and its sessions. The next engine waits for leases, as after any start.
 *
 * <p>A storage that was itself removed in this way cannot know that. If it returns, only a member can tell it. So a
 * replica gives the members two election timeouts after its start.
 */
final class SurvivingVoter {
    private static final long READ_BYTES = 1 << 20;

    private final PeerId self;
    private final EngineFactory<?> engine;
    private final ReplicaLog log;
    private final StorageMismatches mismatches;
    private final long waitsUntilNanos;

    SurvivingVoter(ReplicaContext context, EngineFactory<?> engine, ReplicaLog log, StorageMismatches mismatches) {
        self = context.self();
        this.engine = engine;
        this.log = log;
        this.mismatches = mismatches;
        waitsUntilNanos =
                context.host().nanoTime() + 2 * engine.electionTimeout().toNanos();
    }

    /** Returns whether no entry can be committed without this voter. */
    boolean blocksWrites(PeerId lost, Membership members) {
        return deciding(members)
                .anyMatch(voters -> voters.isVoter(lost) && needsAll(voters, engine.writeQuorum(voters)));
    }

    /** Returns whether no leader can be elected without this voter. */
    boolean blocksElections(PeerId lost, Membership members) {
        return deciding(members)
                .anyMatch(voters -> voters.isVoter(lost) && needsAll(voters, engine.electionQuorum(voters)));
    }

    /** Returns whether the members have had time to report another storage of this replica. */
    boolean hasWaited(long nowNanos) {
        return nowNanos >= waitsUntilNanos;
    }

    /** Returns why this replica must not continue alone, with the remedy; empty if it may. */
    Optional<String> refusal(PeerId lost, Progress progress) {
        Membership members = progress.membership();
        if (!log.stored().peers().isListed() || mismatches.advice().isPresent()) {
            return Optional.of("the storage of " + self + " may not count either");
        } else if (members.isWitness(self)) {
            return Optional.of(self + " is a witness, which stores no commands; restore a backup");
        } else if (!isInEveryQuorum(lost, members) || !keepsEveryQuorum(lost, progress)) {
            return Optional.of("no leader can remove it, and " + self + " cannot rule out decisions without it. If the"
                    + " storage is lost for good, run consenso recover; with fixed quorum sizes, use SurvivingReplica");
        }
        return Optional.empty();
    }

    private boolean isInEveryQuorum(PeerId lost, Membership members) {
        return Set.of(self, lost).containsAll(members.members().keySet())
                && deciding(members)
                        .allMatch(voters -> voters.isVoter(self)
                                && needsAll(voters, engine.writeQuorum(voters))
                                && needsAll(voters, engine.electionQuorum(voters)));
    }

    /** Multi-Paxos uses the members of an entry only when it knows the entry to be chosen. */
    private boolean keepsEveryQuorum(PeerId lost, Progress progress) {
        LogView entries = log.tail();
        long last = entries.lastIndexToInspect();
        long next = Math.max(progress.commitIndex(), progress.membership().index()) + 1;
        while (next <= last) {
            List<Entry> read = entries.entries(next, last + 1, READ_BYTES);
            for (Entry entry : read) {
                if (entry.kind() == Entry.Kind.MEMBERSHIP
                        && !isInEveryQuorum(lost, MembershipCodec.decode(entry.payload()))) {
                    return false;
                }
            }
            next = read.isEmpty() ? last + 1 : read.get(read.size() - 1).index() + 1;
        }
        return true;
    }

    private static Stream<Membership> deciding(Membership members) {
        return Stream.concat(
                        Stream.of(members.voters()),
                        members.change().filter(Change::isDecided).map(Change::voters).stream())
                .map(Membership::of);
    }

    private static boolean needsAll(Membership voters, int quorum) {
        return quorum == voters.voters().size();
    }
}
