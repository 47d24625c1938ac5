// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.accept;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnReply;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.noop;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests votes that are damaged on disk. The replica neither forgets nor guesses them (Alagappan et al.: Protocol-Aware
 * Recovery, 2018).
 */
class RotScenarioTest {
    private static final long OLD = ballot(1, 2);

    private static Message.Promise promise(long ballot, List<Entry> records, long... faulty) {
        List<Message.Slots> slots = LongStream.of(faulty)
                .mapToObj(slot -> new Message.Slots(slot, slot))
                .toList();
        return new Message.Promise(ballot, 0, 1, Long.MAX_VALUE, records, slots);
    }

    /** Source: Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage, 2018. */
    @Test
    void p29_aDamagedVoteIsReportedAsDamaged() {
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"));
        harness.rotten.add(2L);
        Ready<Message> ready = harness.start()
                .receive(N3, new Message.Prepare(ballot(2, 3), 1))
                .poll();
        assertThat(sent(ready, N3, Message.Promise.class))
                .containsExactly(promise(ballot(2, 3), List.of(entry(1, OLD, "a"), entry(3, OLD, "c")), 2));
    }

    /** The promise counts for all other slots. */
    @Test
    void p29_aLeaderWaitsForAQuorumWithReadableVotes() {
        EngineHarness harness = new EngineHarness().having(OLD).start();
        harness.prepare();
        long own = harness.ballot();
        harness.receive(N2, promise(own, List.of(entry(1, OLD, "a"), entry(3, OLD, "c")), 2));
        Ready<Message> leading = harness.pollAndPersist();
        assertThat(leading.progress().role()).isEqualTo(Role.LEADER);
        assertThat(proposed(leading, N2)).containsExactly(entry(1, own, "a"), entry(3, own, "c"));
        harness.receive(N2, accepted(own, 1, 3));
        assertThat(harness.chosen()).isEqualTo(1);
        assertThat(sent(harness.passTime(T / 10).poll(), N3, Message.Prepare.class))
                .hasSize(1);
        harness.receive(N3, promise(own, List.of(entry(2, OLD, "b"))));
        assertThat(proposed(harness.pollAndPersist(), N2)).containsExactly(entry(2, own, "b"));
        harness.receive(N2, accepted(own, 2));
        assertThat(harness.chosen()).isEqualTo(3);
    }

    /** The commands of the same round are in later slots, and a message contains its slots in order. */
    @Test
    void p29_aRecoveredSlotIsProposedBeforeNewCommands() {
        EngineHarness harness = new EngineHarness().having(OLD).start();
        harness.prepare();
        long own = harness.ballot();
        harness.receive(N2, promise(own, List.of(entry(2, OLD, "b")), 1)).pollAndPersist();
        harness.propose("c").receive(N3, promise(own, List.of(entry(1, OLD, "a"))));
        assertThat(proposed(harness.pollAndPersist(), N2)).containsExactly(entry(1, own, "a"), entry(3, own, "c"));
    }

    @Test
    void p29_aReadableQuorumWithoutAVoteAllowsANoOp() {
        EngineHarness harness = new EngineHarness().having(OLD).start();
        harness.prepare();
        long own = harness.ballot();
        harness.receive(N2, promise(own, List.of(entry(3, OLD, "c")), 2)).pollAndPersist();
        harness.receive(N3, promise(own, List.of()));
        assertThat(proposed(harness.pollAndPersist(), N2)).containsExactly(noop(2, own));
    }

    @Test
    void p29_aLeaderRecoversItsDamagedVotesFromTheOthers() {
        EngineHarness harness = new EngineHarness().having(OLD, entry(1, OLD, "a"), entry(2, OLD, "b"));
        harness.rotten.add(1L);
        harness.start().prepare();
        long own = harness.ballot();
        harness.receive(N2, promise(own, List.of(entry(1, OLD, "a"))));
        assertThat(proposed(harness.pollAndPersist(), N3)).containsExactly(entry(2, own, "b"));
        harness.receive(N3, promise(own, List.of(entry(1, OLD, "a"))));
        assertThat(proposed(harness.pollAndPersist(), N3)).containsExactly(entry(1, own, "a"));
    }

    /** Every replica has a damaged record, but each slot is readable on two of them. */
    @Test
    void p29_nothingIsLostWhenAllReplicasHaveDifferentDamage() {
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"));
        harness.rotten.add(1L);
        harness.start().prepare();
        long own = harness.ballot();
        harness.receive(N2, promise(own, List.of(entry(1, OLD, "a"), entry(3, OLD, "c")), 2));
        harness.receive(N3, promise(own, List.of(entry(1, OLD, "a"), entry(2, OLD, "b")), 3));
        List<Entry> proposals = proposed(harness.pollAndPersist(), N2);
        assertThat(proposals).containsExactlyInAnyOrder(entry(1, own, "a"), entry(2, own, "b"), entry(3, own, "c"));
        harness.receive(N2, accepted(own, 1, 2, 3));
        assertThat(harness.chosen()).isEqualTo(3);
    }

    @Test
    void p29_aDamagedChosenEntryIsLearnedAgain() {
        EngineHarness harness =
                new EngineHarness().knowing(OLD, 3, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"));
        harness.rotten.add(2L);
        assertThat(harness.start().chosen()).isEqualTo(1);
        harness.receive(N2, new Message.Heartbeat(OLD, 3, 1)).pollAndPersist();
        Ready<Message> asking = harness.passTime(T / 32).poll();
        assertThat(asking.progress().commitIndex()).isEqualTo(1);
        assertThat(sent(asking, N2, Message.LearnRequest.class))
                .containsExactly(learnRequest(2, 3, new Message.Run(3, 3, OLD)));
        harness.receive(N2, learnReply(3, entry(2, OLD, "b")));
        assertThat(harness.chosen()).isEqualTo(3);
        assertThat(harness.rotten).isEmpty();
    }

    @Test
    void p29_aRepeatedProposalRepairsTheVote() {
        EngineHarness harness = new EngineHarness().having(OLD, entry(1, OLD, "a"));
        harness.rotten.add(1L);
        Ready<Message> ready =
                harness.start().receive(N2, accept(OLD, 0, entry(1, OLD, "a"))).pollAndPersist();
        assertThat(ready.persist().entries()).containsExactly(entry(1, OLD, "a"));
        assertThat(sent(ready, N2, Message.Accepted.class)).containsExactly(accepted(OLD, 1));
        assertThat(harness.rotten).isEmpty();
    }

    /** The damaged vote had a higher ballot than the chosen one, so it was for the same value. */
    @Test
    void p29_learningDoesNotDecreaseTheBallotOfADamagedVote() {
        long high = ballot(5, 3);
        EngineHarness harness = new EngineHarness().having(high, entry(1, high, "a"));
        harness.rotten.add(1L);
        harness.start().receive(N2, learnReply(1, entry(1, OLD, "a")));
        assertThat(harness.chosen()).isEqualTo(1);
        assertThat(harness.log.all()).containsExactly(entry(1, high, "a"));
        assertThat(harness.rotten).isEmpty();
    }

    /**
     * The damaged vote may be for an acknowledged command, and the other replicas that voted for it are down. No other
     * command may be chosen in its slot.
     */
    @Test
    void aDamagedVoteInTheHighestSlotReservesTheSlot() {
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, OLD, "a")).start();
        harness.prepare();
        long own = harness.ballot();
        harness.receive(N2, promise(own, List.of(entry(1, OLD, "a")), 2));
        assertThat(proposed(harness.propose("new").pollAndPersist(), N2))
                .containsExactly(entry(1, own, "a"), entry(3, own, "new"));
        harness.receive(N2, accepted(own, 1, 3));
        assertThat(harness.chosen()).isEqualTo(1);
        harness.receive(N3, promise(own, List.of(entry(2, OLD, "acknowledged"))));
        assertThat(proposed(harness.pollAndPersist(), N2)).containsExactly(entry(2, own, "acknowledged"));
    }
}
