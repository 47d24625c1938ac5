// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.ProtocolInvariants;
import io.consenso.testkit.engine.RandomSchedule;
import io.consenso.tests.fixtures.Seeds;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes the members at random while messages are lost and replicas crash, and checks all invariants. */
class MembershipScheduleTest {
    private static final long FIRST = Long.getLong("schedule.first", 0);
    private static final long COUNT = Long.getLong("schedule.count", Seeds.share(100));

    @Test
    @Tag("slow")
    void randomChangesOfTheMembersAreSafeAndComplete() {
        LongStream.range(FIRST, FIRST + COUNT).forEach(seed -> run(seed, false));
    }

    /** A leader was removed, and added again before another replica led. The change never completed. */
    @Test
    void aRemovedLeaderIsAddedBeforeItHasHandedOver() {
        run(10_001_017, false);
    }

    /** No read is stale, although the leader answers most of them without messages. */
    @Test
    void leasesAreSafeWhenTheMembersChange() {
        LongStream.range(FIRST, FIRST + COUNT).forEach(seed -> run(seed, true));
    }

    private static void run(long seed, boolean hasLeases) {
        int alpha = 1 + (int) (seed % 6);
        ProtocolInvariants<Message> protocol = durable -> hasLeases
                ? PaxosQuorums.watchingLeases(durable, alpha)
                : PaxosQuorums.watching(durable, PaxosQuorums::majority, PaxosQuorums::majority, alpha);
        try {
            new RandomSchedule<>(
                            seed,
                            random -> new Paxos.Factory(
                                    hasLeases ? leased(options(alpha, random)) : options(alpha, random)),
                            PaxosClusters.OPTIONS.electionTimeout(),
                            protocol.withQuorum((membership, holders) ->
                                    PaxosQuorums.isAnyQuorum(membership, holders, PaxosQuorums::majority)))
                    .changingMembers()
                    .run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    private static PaxosOptions leased(PaxosOptions options) {
        return options.toBuilder().quorumReads(false).leaseReads(0).build();
    }

    private static PaxosOptions options(int alpha, SplittableRandom random) {
        return PaxosClusters.OPTIONS.toBuilder()
                .slotsMax(alpha)
                .entriesBytesMax(40 + random.nextInt(200))
                .uncommittedBytesMax(100 + random.nextInt(1000))
                .quorumReads(random.nextBoolean())
                .build();
    }
}
