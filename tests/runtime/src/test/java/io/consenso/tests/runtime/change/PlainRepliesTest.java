// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a plain state machine whose states are equal, but whose replies never are. */
class PlainRepliesTest extends ReplicaTest {
    private long replies;

    private PeerId startDiffering(int size) {
        PeerId leader = start(size);
        cluster.peers().forEach(peer -> hooks(peer).reply = _ -> Bytes.ofLong(++replies));
        propose(leader, "a");
        run(500);
        propose(leader, "b");
        run(12_000);
        return leader;
    }

    private void restartAll() {
        cluster.options(options.build());
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(12_000);
    }

    private void assertAllServe() {
        cluster.peers().forEach(peer -> propose(peer, "c"));
        run(5_000);
        for (PeerId peer : cluster.peers()) {
            assertThat(replica(peer).health().problem()).isEmpty();
            assertThat(texts(peer)).isEqualTo(texts(cluster.peer(1)));
        }
    }

    private void rejectOnAll(String payload) {
        cluster.peers()
                .forEach(peer -> hooks(peer).apply = command -> {
                    if (command.payload().toUtf8().equals(payload)) {
                        throw new ConsensusException.Rejected("unknown command");
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theVersionRisesAndOnlyTheExplicitOptionReplacesStates(boolean isExplicit) {
        startDiffering(3);
        if (isExplicit) {
            options.haltOnDivergence(false);
        }
        options.version(2);
        restartAll();

        assertAllServe();
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.status(peer).version().application()).isEqualTo(2);
            assertThat(cluster.status(peer).snapshotIndex() > 0).isEqualTo(isExplicit);
        }
    }

    @Test
    void allReportTheDifferenceStayReadyAndGiveABackup() {
        options.servesClients(true);
        PeerId leader = startDiffering(3);
        assertAllServe();
        assertThat(replica(leader).divergences()).isNotEmpty();

        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        cluster.await(
                remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                        .admin()
                        .backup(backup)),
                SOON);
        assertThat(backup.size()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aReplayGoesOnAndTheVersionRises(int size) {
        startDiffering(size);
        options.version(2);
        restartAll();

        assertAllServe();
        assertThat(cluster.status(cluster.peer(1)).version().application()).isEqualTo(2);
    }

    @Test
    void snapshotsAreTakenAndAMemberFetchesOne() {
        options.snapshotEvery(5, 1 << 20, Duration.ofHours(1)).trailingEntries(0);
        PeerId leader = startDiffering(3);
        PeerId absent = others(leader).getFirst();
        cluster.crash(absent);
        proposeMany(leader, 100, "x");
        run(1_000);
        restart(absent);

        assertAllServe();
        assertThat(hooks(absent).restores).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aReplyThatBecomesARejectionHaltsAndTheFormerBuildReturns(int size) {
        startDiffering(size);
        rejectOnAll("b");
        options.snapshotEvery(1, 1, Duration.ofMillis(1));
        restartAll();
        assertThat(cluster.halted())
                .hasSize(size)
                .allSatisfy((_, cause) -> assertThat(cause).hasMessageContainingAll("'b'", "the rejection"));

        rejectOnAll("");
        restartAll();
        assertAllServe();
        assertThat(texts(cluster.peer(1))).startsWith("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"8000, 8", "40, 100000", "1, 2200000"})
    void aRejectionHaltsAlsoIfTheSealHasNoRoomForItsCall(int count, int replyBytes) {
        PeerId only = start(1);
        hooks(only).reply = _ -> Bytes.wrap(new byte[replyBytes]);
        IntStream.rangeClosed(1, count)
                .mapToObj(i -> send(only, i == count ? "last" : "x"))
                .toList()
                .forEach(reply -> cluster.await(reply, SOON));
        run(1_000);
        rejectOnAll("last");
        restartAll();

        assertThat(cluster.halted()).containsKey(only);
    }

    @Test
    void rejectionsAmongManyOtherRepliesHaltNothing() {
        PeerId leader = startDiffering(3);
        rejectOnAll("refused");
        List<CompletableFuture<Bytes>> sent = IntStream.range(0, 8_000)
                .mapToObj(i -> send(leader, i % 100 == 99 ? "refused" : "x"))
                .toList();
        run(5_000);
        assertThat(sent).allMatch(CompletableFuture::isDone);
        restartAll();

        assertAllServe();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAQuorumOnlyANewRejectionHidesTheState(boolean rejects) {
        PeerId peer = startDiffering(3);
        cluster.peers().forEach(cluster::crash);
        rejectOnAll(rejects ? "b" : "");
        restart(peer);
        run(3_000);
        CompletableFuture<Bytes> answer = cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL);
        CompletableFuture<?> snapshot = cluster.checkpoint(peer);
        run(3_000);

        // Raft stores no commit index, so it applies nothing without a quorum.
        boolean replays = protocol == Protocol.PAXOS;
        assertThat(texts(peer).contains("a")).isEqualTo(replays);
        assumeTrue(replays);
        assertThat(answer.isDone() && !answer.isCompletedExceptionally()).isEqualTo(!rejects);
        assertThat(rejects && snapshot.isDone() && !snapshot.isCompletedExceptionally())
                .isFalse();
    }

    @Test
    void aRejectionThatBecomesAReplyHalts() {
        PeerId only = startDiffering(1);
        rejectOnAll("refused");
        assertThat(failureOf(send(only, "refused"))).isInstanceOf(ConsensusException.Rejected.class);
        run(500);
        rejectOnAll("");
        restartAll();

        assertThat(cluster.halted().get(only)).hasMessageContaining("acknowledged with a rejection");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOptionMakesEachReplyCount(boolean setsSeals) {
        PeerId only = startDiffering(1);
        options = setsSeals ? options.replyAfterSeal(false) : options.haltOnDivergence(true);
        restartAll();

        assertThat(cluster.halted().get(only)).hasMessageContaining("'a'");
    }

    private PeerId restartFollowerWithOtherReplies() {
        PeerId leader = start(3);
        proposeMany(leader, 10, "a");
        run(30_000);
        PeerId changed = others(leader).getFirst();
        cluster.crash(changed);
        hooks(changed).reply = _ -> Bytes.ofLong(-1);
        restart(changed);
        return changed;
    }

    @Test
    void aBuildThatAMajorityContradictsIsNeverReady() {
        PeerId changed = restartFollowerWithOtherReplies();
        for (int millis = 0; millis < 20_000; millis++) {
            assertThat(replica(changed).health().isReady()).isFalse();
            run(1);
        }
        assertThat(replica(changed).health().problem().orElseThrow()).contains("haltOnDivergence(false)");
        assertThat(others(changed)).allMatch(peer -> replica(peer).health().isReady());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aContradictedBuildStaysUnreadyThroughRestarts(boolean stopsCleanly) {
        PeerId leader = start(3);
        proposeMany(leader, 10, "a");
        run(1_000);
        PeerId changed = others(leader).getFirst();
        for (int start = 0; start < 3; start++) {
            stop(changed, stopsCleanly);
            hooks(changed).reply = _ -> Bytes.ofLong(-1);
            restart(changed);
            run(3_000);
            propose(leader, "b");
            run(12_000);

            assertThat(replica(changed).health().problem().orElse("")).contains("haltOnDivergence(false)");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aMemberWhoseRepliesHaveAlwaysDifferedIsReadyThroughRestarts(boolean isLeader, boolean stopsCleanly) {
        PeerId leader = start(3);
        PeerId odd = isLeader ? leader : others(leader).getFirst();
        hooks(odd).reply = _ -> Bytes.ofLong(-1);
        assertAllServe();
        assertThat(replica(odd).divergences()).anyMatch(found -> found.replica().equals(odd) && found.isOutvoted());

        for (int round = 0; round < 2; round++) {
            for (PeerId peer : cluster.peers()) {
                stop(peer, stopsCleanly);
                propose(others(peer).getFirst(), "missed");
                restart(peer);
                run(5_000);
                assertAllServe();
            }
        }
    }

    private void stop(PeerId peer, boolean isClean) {
        if (isClean) {
            node(peer).run(replica(peer)::close);
            run(3_000);
        }
        cluster.crash(peer);
    }

    @Test
    void aContradictedBuildTakesNoSnapshotSoTheFormerOneCanReturn() {
        PeerId changed = restartFollowerWithOtherReplies();
        run(5_000);
        stop(changed, true);
        hooks(changed).reply = reply -> reply;
        restart(changed);

        assertAllServe();
        assertThat(hooks(changed).restores).isZero();
    }

    @Test
    void aContradictedBuildIsReadyIfTheOptionAcceptsThat() {
        options.haltOnDivergence(false);
        restartFollowerWithOtherReplies();
        assertAllServe();
    }

    @Test
    void aMajorityThatHasAgreedByChanceCountsOnlyUntilItDiffersToo() {
        PeerId changed = restartFollowerWithOtherReplies();
        run(5_000);
        assertThat(replica(changed).health().isReady()).isFalse();

        cluster.peers().forEach(peer -> hooks(peer).reply = _ -> Bytes.ofLong(++replies));
        assertAllServe();
    }
}
