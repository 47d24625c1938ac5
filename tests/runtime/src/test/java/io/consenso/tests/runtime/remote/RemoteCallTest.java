// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Backup;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.runtime.fixture.Undeclared;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests how the requests and the session of a remote client end, and what it sends again. */
class RemoteCallTest extends RemoteTest {
    private static final int LARGE_BYTES = 200_000;

    private int largeFrames;

    @Test
    void aClientThatClosesGivesItsSessionBackOnEveryReplica() {
        PeerId leader = start(3);
        execute("a");
        cluster.await(cluster.transferLeadership(leader, others(leader).getFirst()), SOON);
        closeClient();
        assertAllAgree();
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(hooks(peer).expired).containsExactly(1L));

        assertThat(execute("b")).isEqualTo(2);
    }

    @Test
    void closingWaitsAtMostASecondForTheGroup() {
        start(3);
        execute("a");
        deafen(REMOTE);
        long before = simulation.now();
        closeClient();

        assertThat(Duration.ofNanos(simulation.now() - before)).isLessThan(Duration.ofMillis(1_100));
    }

    @Test
    void aChangeEndsAtItsDeadlineIfTheLeaderIsSilent() {
        limits = limits.withRequestTimeout(Duration.ofSeconds(3));
        PeerId leader = start(3);
        administer(Admin::members);
        simulation
                .network()
                .filter((from, to, _, _) -> from.equals(leader) && to.equals(REMOTE) ? Verdict.DROP : Verdict.DELIVER);
        var transfer = remotely(
                client -> client.admin().transferLeadership(others(leader).getFirst()));
        run(3_100);

        assertThat(transfer).isDone();
        assertThat(failureOf(transfer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
    }

    @Test
    void aSnapshotOutlastsTheTimeoutWhileTheMemberWorksOnIt() {
        PeerId only = start(1);
        limits = limits.withRequestTimeout(Duration.ofSeconds(1));
        execute("a");
        hooks(only).writing = () -> node(only).takes(Duration.ofSeconds(8));

        long index = administer(admin -> admin.checkpoint(only));
        assertThat(index).isPositive();
        assertThat(hooks(only).snapshots).isEqualTo(1);
    }

    @Test
    void aLostQueryIsSentAgain() {
        start(1);
        execute("a");
        simulation
                .network()
                .filter((_, _, _, frame) ->
                        frame.length() > LARGE_BYTES && ++largeFrames == 1 ? Verdict.DROP : Verdict.DELIVER);
        var answer = remotely(client -> client.query(Bytes.wrap(new byte[LARGE_BYTES])));
        run(500);

        assertThat(answer).isCompletedWithValue(Bytes.ofLong(1));
        assertThat(largeFrames).isEqualTo(2);
    }

    @Test
    void aWaitingQueryIsSentOnce() {
        PeerId only = start(1);
        execute("a");
        run(100);
        countLargeFrames();
        ReadMode later = ReadMode.atLeast(log(only).lastIndex() + 1);
        var answer = remotely(client -> client.query(Bytes.wrap(new byte[LARGE_BYTES]), later));
        run(5_000);
        execute("b");

        assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(2);
        assertThat(largeFrames).isEqualTo(1);
    }

    private void countLargeFrames() {
        simulation.network().filter((_, _, _, frame) -> {
            largeFrames += frame.length() > LARGE_BYTES ? 1 : 0;
            return Verdict.DELIVER;
        });
    }

    private void slowDownAnswers(PeerId member, long bytesPerSecond) {
        simulation.network().options(member, REMOTE, LinkOptions.reliable().withBandwidth(bytesPerSecond, 64 << 20));
    }

    @Test
    void aSlowLinkCarriesAReplyOnce() {
        PeerId only = start(1);
        execute("a");
        hooks(only).reply = _ -> Bytes.wrap(new byte[LARGE_BYTES]);
        slowDownAnswers(only, LARGE_BYTES / 4);
        countLargeFrames();

        assertThat(cluster.await(submit("b"), SOON).length()).isEqualTo(LARGE_BYTES);
        run(SOON.toMillis());
        assertThat(largeFrames).isEqualTo(1);
    }

    @Test
    void aLostReplyIsSentAgain() {
        PeerId only = start(1);
        execute("a");
        hooks(only).reply = _ -> Bytes.wrap(new byte[LARGE_BYTES]);
        simulation
                .network()
                .filter((_, _, _, frame) ->
                        frame.length() > LARGE_BYTES && ++largeFrames < 3 ? Verdict.DROP : Verdict.DELIVER);

        assertThat(cluster.await(submit("b"), SOON).length()).isEqualTo(LARGE_BYTES);
        assertThat(texts(only)).containsExactly("a", "b");
    }

    @Test
    void aLinkOf256KilobitsCarriesABackupOnce() {
        PeerId only = start(1);
        propose(only, "x".repeat(800_000));
        slowDownAnswers(only, 32_000);
        long[] carried = {0};
        simulation.network().filter((_, to, _, frame) -> {
            carried[0] += to.equals(REMOTE) ? frame.length() : 0;
            return Verdict.DELIVER;
        });
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        cluster.await(remotely(client -> client.admin().backup(file)), Duration.ofMinutes(1));

        assertThat(file.size()).isGreaterThan(800_000);
        assertThat(carried[0]).isLessThan(file.size() + 20_000L);
    }

    @Test
    void aCancelledBackupStopsWriting() {
        options.snapshotChunkBytes(64);
        proposeMany(start(1), 20, "a");
        List<CompletableFuture<Backup>> backup = new ArrayList<>();
        ByteArrayOutputStream file = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                backup.getFirst().cancel(true);
                super.write(bytes, offset, length);
            }
        };
        var _ = remotely(client -> {
            backup.add(client.admin().backup(file));
            return backup.getFirst();
        });
        run(2_000);

        assertThat(file.size()).isBetween(1, 200);
    }

    @Test
    void aBackupFailsWithAnyExceptionOfItsStream() {
        propose(start(1), "a");
        OutputStream failing = new OutputStream() {
            @Override
            public void write(int next) {
                Undeclared.raise(new TimeoutException("the upload"));
            }
        };

        assertThat(failureOf(remotely(client -> client.admin().backup(failing))))
                .hasStackTraceContaining("the upload");
    }

    @Test
    void cancelledQueriesFreeTheirPlaces() {
        limits = limits.withPendingMax(2, 1_000);
        start(1);
        execute("a");
        var last = remotely(client -> {
            for (int i = 0; i < 10; i++) {
                assertThat(client.query(Bytes.EMPTY, ReadMode.atLeast(1_000)).cancel(true))
                        .isTrue();
            }
            return client.query(Bytes.EMPTY);
        });

        assertThat(cluster.await(last, SOON).toLong()).isEqualTo(1);
    }

    @Test
    void theLongestTimeoutsWork() {
        start(1);
        for (Duration longest : List.of(Duration.ofNanos(Long.MAX_VALUE), ChronoUnit.FOREVER.getDuration())) {
            limits = limits.withRequestTimeout(longest).withSessionTtl(longest);
            long count = execute("a");
            assertThat(cluster.await(remotely(client -> client.query(Bytes.EMPTY)), SOON)
                            .toLong())
                    .isEqualTo(count);
            closeClient();
        }
    }

    @Test
    void requestsFailAtOnceIfEveryMemberRefusesTheConnection() {
        start(3);
        deafen(REMOTE);
        node(REMOTE).start();
        run(1);

        assertThat(refusedBy(cluster.peers(), true))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(ConsensusException.NotLeader.class)
                .withMessageContaining("the reason");
        assertThat(failureOf(refusedBy(cluster.peers(), false))).isInstanceOf(ConsensusException.Overloaded.class);
        assertThat(refusedBy(List.of(cluster.peer(1)), true)).isNotDone();
    }

    /** Returns a command of a new client, shortly after these members have refused it. */
    private CompletableFuture<Bytes> refusedBy(List<PeerId> members, boolean isLasting) {
        CompletableFuture<Bytes> reply = node(REMOTE).call(() -> {
            Transport refused = new ForwardingTransport(node(REMOTE).transport()) {
                @Override
                public void subscribe(String group, Receiver receiver) {
                    members.forEach(member -> receiver.onRefusal(member, "the reason", isLasting));
                }
            };
            return Client.open(refused, GROUP, limits, node(REMOTE).host()).propose(Bytes.EMPTY);
        });
        run(100);
        return reply;
    }
}
