// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnReply;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.meta;
import static io.consenso.paxos.EngineHarness.sent;
import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.engine.Progress.Fetch;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests a replica that is far behind: which peer it asks, when it fetches a snapshot, and how much work that is for the
 * peer.
 */
class CatchUpScenarioTest {
    private static final long OLD = ballot(1, 2);

    /** One peer offers a snapshot, but another one has the entries. */
    @Test
    void aReplicaThatIsOfferedASnapshotStillFetchesEntriesFromAnotherPeer() {
        for (PeerId offering : List.of(N2, N3)) {
            EngineHarness harness = new EngineHarness().start();
            harness.receive(N2, new Message.ReadProbeReply(1, 500, 500))
                    .receive(N3, new Message.ReadProbeReply(1, 500, 500));
            for (int i = 0; i < 50; i++) {
                for (Ready.Send<Message> send : sent(harness.passTime(T / 10).pollAndPersist())) {
                    if (!(send.message() instanceof Message.LearnRequest request)) {
                        continue;
                    }
                    harness.receive(
                            send.to(),
                            send.to().equals(offering)
                                    ? new Message.SnapshotOffer(500, meta(400, OLD))
                                    : learnReply(500, hundredFrom(request.first())));
                }
            }
            assertThat(harness.chosen()).as("%s offers", offering).isEqualTo(500);
            assertThat(harness.poll().progress().fetch()).isEmpty();
        }
    }

    private static Entry[] hundredFrom(long first) {
        return LongStream.range(first, first + 100)
                .mapToObj(slot -> entry(slot, OLD, "x"))
                .toArray(Entry[]::new);
    }

    /** The replica may have fetched half of the snapshot. Only the runtime knows whether more of it arrives. */
    @Test
    void oneLostAnswerDoesNotReplaceTheSnapshotThatIsFetched() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 500, 500))
                .receive(N3, new Message.ReadProbeReply(1, 500, 500));
        Map<PeerId, Message> offers = Map.of(
                N2, new Message.SnapshotOffer(500, meta(400, OLD)), N3, new Message.SnapshotOffer(500, meta(450, OLD)));
        Fetch wanted = new Fetch(N2, meta(400, OLD));
        int asked = 0;
        for (int i = 0; i < 300; i++) {
            if (i == 200) {
                harness.engine().fetchFailed(wanted);
            }
            for (Ready.Send<Message> send : sent(harness.passTime(T / 10).pollAndPersist())) {
                if (!(send.message() instanceof Message.LearnRequest)) {
                    continue;
                }
                boolean isLost = send.to().equals(N2) && (i > 200 || ++asked % 3 == 0);
                if (!isLost) {
                    harness.receive(send.to(), Objects.requireNonNull(offers.get(send.to())));
                }
            }
            if (i > 10 && i < 200) {
                assertThat(harness.poll().progress().fetch()).contains(wanted);
            }
        }
        assertThat(harness.poll().progress().fetch()).contains(new Fetch(N3, meta(450, OLD)));
    }

    /** A peer offers a snapshot that it has replaced for as long as it restores the newer one. */
    @Test
    void aSnapshotThatIsGoneIsNotRequestedWithoutAPause() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 500, 500));
        int asked = 0;

        for (int i = 0; i < 500; i++) {
            if (!sent(harness.passTime(T / 1_000).pollAndPersist(), N2, Message.LearnRequest.class)
                    .isEmpty()) {
                asked++;
                harness.receive(N2, new Message.SnapshotOffer(500, meta(400, OLD)));
                harness.engine().fetchFailed(new Fetch(N2, meta(400, OLD)));
            }
        }

        assertThat(asked).isBetween(2, 6);
    }

    /** Each read of the store may need a disk seek. */
    @Test
    void aPeerWithoutRecordsIsAnsweredWithOneReadOfTheStore() {
        EngineHarness harness =
                new EngineHarness().knowing(OLD, 100, hundredFrom(1)).start();
        harness.poll();
        int before = harness.reads;
        Ready<Message> ready = harness.receive(N2, learnRequest(1, 100)).poll();
        assertThat(sent(ready, N2, Message.LearnReply.class)).containsExactly(learnReply(100, hundredFrom(1)));
        assertThat(harness.reads - before).isEqualTo(1);
    }

    /**
     * With one message per round trip, the replica would be slower than the leader, which has many messages in flight.
     */
    @Test
    void anAnswerHasAsManyMessagesAsTheRequestAllows() {
        long entryBytes = entry(1, OLD, "x").size();
        EngineHarness harness = new EngineHarness();
        harness.options = PaxosClusters.OPTIONS.toBuilder()
                .entriesBytesMax(10 * entryBytes)
                .build();
        harness.knowing(OLD, 100, hundredFrom(1)).start();
        List<Message.LearnReply> replies = sent(
                harness.receive(N2, new Message.LearnRequest(1, 100, List.of(), 40 * entryBytes))
                        .poll(),
                N2,
                Message.LearnReply.class);
        assertThat(replies).extracting(reply -> reply.entries().size()).containsExactly(10, 10, 10, 10);
        assertThat(replies).extracting(Message.LearnReply::hasMore).containsExactly(true, true, true, false);
    }

    @Test
    void aReplicaRequestsMoreAtOnceWhileAnswersAreQuickAndLessWhenTheyAreSlow() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, new Message.ReadProbeReply(1, 500, 500)).poll();
        Ready<Message> ready = harness.passTime(T / 32).pollAndPersist();
        List<Long> bytes = new ArrayList<>();
        for (int slot = 1; slot <= 8; slot++) {
            List<Message.LearnRequest> requests = sent(ready, N2, Message.LearnRequest.class);
            assertThat(requests).hasSize(1);
            bytes.add(requests.getFirst().bytesMax() / PaxosClusters.OPTIONS.entriesBytesMax());
            harness.passTime(slot < 7 ? T / 100 : T / 4).receive(N2, learnReply(500, entry(slot, OLD, "a")));
            harness.pollAndPersist();
            ready = harness.poll();
        }
        assertThat(bytes).containsExactly(1L, 2L, 4L, 8L, 16L, 16L, 16L, 8L);
    }
}
