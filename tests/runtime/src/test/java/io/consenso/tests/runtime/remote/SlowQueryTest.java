// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.fixtures.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests where the query of a remote client runs if the leader changes. A query contains the seconds that it takes. */
class SlowQueryTest extends RemoteTest {
    private final List<PeerId> slowRuns = new ArrayList<>();
    private final List<PeerId> quickRuns = new ArrayList<>();

    @Test
    void aRunningQueryStaysAndTheOneBehindItMoves() {
        PeerId leader = watched(start(3));
        var slow = ask(12);
        run(100);
        cluster.await(ask(0), Duration.ofSeconds(6));
        cluster.await(slow, Duration.ofSeconds(12));
        run(1_000);

        assertThat(slowRuns).containsExactly(leader);
        assertThat(quickRuns).hasSize(1).doesNotContain(leader);
    }

    @Test
    void eachQueryRunsOnceWheneverTheLeaderChanges() {
        for (long seed = 1; seed <= Seeds.share(30); seed++) {
            PeerId leader = watched(start(3, seed));
            var random = simulation.random("moments");
            var first = ask(2);
            run(random.nextInt(1 << random.nextInt(11)));
            var _ = cluster.transferLeadership(leader, others(leader).getFirst());
            var second = ask(1);
            execute("finds the new leader");
            cluster.await(CompletableFuture.allOf(first, second), SOON);
            run(5_000);

            assertThat(slowRuns).as("seed %s", seed).hasSize(2);
            slowRuns.clear();
            closeClient();
        }
    }

    @Test
    void aQueryThatOutlastsTheTimeoutOfTheMembersIsRepeatedOnTheSameOne() {
        options.requestTimeout(Duration.ofSeconds(5));
        limits = limits.withRequestTimeout(Duration.ofSeconds(30));
        PeerId leader = watched(start(3));
        var slow = remotely(client -> client.query(Bytes.ofLong(8)));
        run(31_000);

        assertThat(slow).isCompletedExceptionally();
        assertThat(slowRuns).containsOnly(leader);
    }

    @Test
    void aRunningQueryLeavesASilentMember() {
        PeerId leader = watched(start(3));
        var slow = ask(12);
        run(6_000);
        silence(leader);

        cluster.await(slow, Duration.ofSeconds(18));
        assertThat(slowRuns).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aNewQueryLeavesASilentLeader() {
        silence(watched(start(3)));

        assertThat(cluster.await(ask(0), Duration.ofSeconds(4)).toLong()).isEqualTo(1);
    }

    @Test
    void aRunningQueryLeavesAKilledMemberAtOnce() {
        PeerId leader = watched(start(3));
        var slow = ask(12);
        run(6_000);
        node(leader).kill();

        cluster.await(slow, Duration.ofMillis(12_500));
        assertThat(slowRuns).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aWaitingQueryLeavesAMemberThatReportsNoWithdrawal() {
        prepare(3, 1);
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public void send(String group, PeerId to, Frame frame) {
                        super.send(group, to, to.equals(REMOTE) ? withEmptyReport(frame) : frame);
                    }
                })
                .start();
        PeerId leader = watched(cluster.awaitLeader(SOON));
        var _ = cluster.call(leader, replica -> replica.query(Bytes.ofLong(60), ReadMode.LOCAL));
        cluster.await(ask(0), Duration.ofSeconds(7));

        assertThat(quickRuns).containsExactly(cluster.awaitLeader(SOON));
    }

    private static Frame withEmptyReport(Frame frame) {
        try {
            ClientReply.Builder reply = ClientReply.parseFrom(frame.toBytes().asByteBuffer()).toBuilder();
            if (reply.hasLocation()) {
                reply.getLocationBuilder().getAwaitedBuilder().clear();
            }
            return Frame.of(Bytes.wrap(reply.build().toByteArray()));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private PeerId watched(PeerId leader) {
        execute("first");
        run(1_000);
        for (PeerId peer : cluster.peers()) {
            hooks(peer).query = query -> {
                (query.toLong() == 0 ? quickRuns : slowRuns).add(peer);
                node(peer).takes(Duration.ofSeconds(query.toLong()));
            };
        }
        return leader;
    }

    private void silence(PeerId member) {
        simulation.network().filter((from, _, _, _) -> from.equals(member) ? Verdict.DROP : Verdict.DELIVER);
    }

    private CompletableFuture<Bytes> ask(long seconds) {
        return remotely(client ->
                client.query(Bytes.ofLong(seconds), ReadMode.LINEARIZABLE.withTimeout(Duration.ofMinutes(5))));
    }
}
