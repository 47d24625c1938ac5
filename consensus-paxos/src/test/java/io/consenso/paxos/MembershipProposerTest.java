// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.N5;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.THREE;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.noop;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a new leader continues a change from n1, n2, n3 to n1, n4, n5. New voters decide after two slots. */
class MembershipProposerTest {
    private static final long OLD = ballot(1, 2);

    private final Membership begun = MembershipChange.begin(
            THREE, THREE.without(N2).without(N3).withVoter(N4, "").withVoter(N5, ""), 1);
    private final Membership decided = MembershipChange.decide(begun, 2);
    private final EngineHarness harness = new EngineHarness();

    private static Entry entry(Membership before, Membership next) {
        return EngineHarness.step(OLD, before, next);
    }

    /** Makes n1 the leader. It learns from n2 that the new voters may be chosen in slot 2, and proposes them again. */
    private void lead() {
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.knowing(OLD, 1, entry(THREE, begun)).start().prepare();
        harness.promised(N2, 1, entry(begun, decided));
    }

    private Ready<Message> choose(long slot) {
        harness.pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), slot));
        return harness.pollAndPersist();
    }

    /** A follower drops what exceeds its own limits, and lost proposals are repeated only one message at a time. */
    @Test
    void theNoOpsOfAChangeKeepTheLimitForUncommittedBytes() {
        long noopBytes = new Entry(1, OLD, Entry.Kind.NOOP, Bytes.EMPTY).size();
        harness.options = harness.options.toBuilder()
                .slotsMax(100)
                .uncommittedBytesMax(3 * noopBytes)
                .build();
        harness.knowing(OLD, 1, entry(THREE, begun)).start().prepare();
        harness.promised(N2, 1, entry(begun, decided));
        assertThat(proposed(choose(2), N3)).extracting(Entry::index).containsExactly(3L, 4L, 5L);
        assertThat(proposed(choose(3), N3)).extracting(Entry::index).containsExactly(6L);
    }

    /** Source: frankenpaxos, commit c521295d. */
    @Test
    void p18_aLeaderProposesInTheSlotsOfNewVotersOnlyAfterTheirPromises() {
        lead();
        Ready<Message> ready = choose(2);
        assertThat(ready.progress().membership()).isEqualTo(decided);
        // The leader fills the slots of the old voters, and stops.
        assertThat(proposed(ready, N3)).extracting(Entry::index).containsExactly(3L, 4L);
        harness.receive(N2, accepted(harness.ballot(), 3, 4));
        assertThat(harness.chosen()).isEqualTo(4);
        ready = harness.passTime(T / 10).poll();
        assertThat(proposed(ready, N4)).isEmpty();
        Message.Prepare prepare = sent(ready, N4, Message.Prepare.class).getFirst();
        assertThat(prepare.ballot()).isEqualTo(harness.ballot());

        harness.receive(
                N4, new Message.Promise(prepare.ballot(), 0, prepare.from(), Long.MAX_VALUE, List.of(), List.of()));
        assertThat(proposed(harness.poll(), N4)).extracting(Entry::index).containsExactly(5L);
    }

    /** Otherwise, a value that only the old voters have could be lost when they are switched off. */
    @Test
    void oldVotersMayLeaveOnlyWhenNewOnesKnowWhatTheyDecided() {
        lead();
        choose(2);
        harness.receive(N2, accepted(harness.ballot(), 3, 4)).pollAndPersist();
        harness.receive(N4, new Message.Promise(harness.ballot(), 0, 2, Long.MAX_VALUE, List.of(), List.of()));
        harness.pollAndPersist();
        // n4 votes for slot 5 but does not know the earlier slots.
        harness.receive(N4, accepted(harness.ballot(), 5)).pollAndPersist();
        assertThat(harness.chosen()).isEqualTo(5);
        assertThat(harness.log.lastIndex()).isEqualTo(5);
        // The leader asks for another vote, which reports what n4 knows.
        Ready<Message> ready = harness.passTime(T / 10).pollAndPersist();
        assertThat(proposed(ready, N4)).extracting(Entry::kind).containsExactly(Entry.Kind.NOOP);
        harness.receive(N4, new Message.Accepted(harness.ballot(), 5, List.of(new Message.Slots(6, 6))));
        ready = harness.pollAndPersist();
        assertThat(proposed(ready, N4)).extracting(Entry::kind).containsExactly(Entry.Kind.MEMBERSHIP);
        assertThat(MembershipCodec.decode(proposed(ready, N4).getFirst().payload()))
                .isEqualTo(MembershipChange.complete(decided, 7));
    }

    /** The owner of an earlier ballot did not know that the change had been replaced. */
    @Test
    void aStepOfAReplacedChangeIsIgnored() {
        Membership replaced = MembershipChange.begin(begun, begun.withVoter(N4, ""), 2);
        Membership outdated = MembershipChange.decide(begun, 3);
        harness.knowing(OLD, 3, entry(THREE, begun), entry(begun, replaced), entry(begun, outdated))
                .start();
        assertThat(harness.poll().progress().membership()).isEqualTo(replaced);
    }

    /** A new voter reports these slots as durably known, so it must know them after a restart. */
    @Test
    void theEndOfTheOldVotersIsStoredAtOnce() {
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.knowing(OLD, 1, entry(THREE, begun), entry(begun, decided), noop(3, OLD), noop(4, OLD))
                .start();
        harness.receive(N2, new Message.Chosen(OLD, 4)).pollAndPersist();
        assertThat(harness.hardState().watermark()).isEqualTo(4);
    }
}
