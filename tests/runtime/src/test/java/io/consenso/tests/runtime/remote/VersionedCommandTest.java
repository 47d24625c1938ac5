// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests {@code propose} with a version, from a remote client and from a typed caller. */
class VersionedCommandTest extends RemoteTest {
    private static final Schema<String, ?, Long, ?> SCHEMA = Schema.of(Codec.UTF8, Codec.LONG);

    private final Map<PeerId, Integer> builds = new HashMap<>();
    private int replies;

    @Test
    void aCommandIsRefusedUntilAllMembersUnderstandIt() {
        PeerId first = startWith(1);
        for (PeerId peer : cluster.peers()) {
            assertRefused(submit("early", 2), "the group has version 1");
            assertRefused(node(first).call(() -> replica(first).typed(SCHEMA).propose("early", 2)), "has version 1");
            upgrade(peer);
        }
        awaitVersion(2);

        assertThat(cluster.await(submit("remote", 2), SOON)).isEqualTo(1);
        cluster.await(node(first).call(() -> replica(first).typed(SCHEMA).propose("local", 2)), SOON);
        assertRefused(submit("later", 3), "the group has version 2");
        assertAllAgree();
        assertThat(texts(first)).containsExactly("remote", "local");
    }

    @Test
    void commandsKeepTheirOrderWhileTheClientAsksForTheVersion() {
        PeerId leader = startWith(1);
        PeerId last = others(leader).getFirst();
        others(last).forEach(this::upgrade);
        PeerId next = others(last).getFirst();
        run(3_000);
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), next), SOON);
        execute("first");
        // The leader stays, so the client has its report of version 1.
        upgradeFollower(last);
        delayMessages(20, 0);

        var answers = List.of(submit("a", 1), submit("b", 2), submit("refused", 3), submit("c", 1), submit("d", 2));

        cluster.await(answers.get(4), SOON);
        assertRefused(answers.get(2), "the group has version 2");
        assertAllAgree();
        assertThat(texts(leader)).containsExactly("first", "a", "b", "c", "d");
    }

    @Test
    void aKnownVersionCostsNoQuestion() {
        startWith(2);
        execute("first");
        run(500);
        simulation.network().filter((_, to, _, _) -> {
            replies += to.equals(REMOTE) ? 1 : 0;
            return Verdict.DELIVER;
        });

        cluster.await(submit("new", 2), SOON);

        assertThat(replies).isEqualTo(1);
    }

    @Test
    void aLostQuestionIsRepeated() {
        startWith(1);
        execute("first");
        run(500);
        simulation
                .network()
                .filter((_, to, _, _) -> to.equals(REMOTE) && ++replies == 1 ? Verdict.DROP : Verdict.DELIVER);

        assertRefused(submit("new", 2), "the group has version 1");
        assertThat(replies).isGreaterThan(1);
    }

    @Test
    void theNextLeaderAnswersIfTheAskedOneIsCutOff() {
        PeerId leader = startWith(1);
        execute("first");
        simulation.network().isolate(leader);

        var refused = submit("new", 2);

        assertThat(execute("behind it")).isEqualTo(2);
        assertRefused(refused, "the group has version 1");
    }

    @Test
    void aTypedCallerHasThePositionOfItsCommands() {
        PeerId follower = others(startWith(1)).getFirst();
        cluster.await(submit("a", 1), SOON);
        var position = cluster.await(
                remotely(client ->
                        CompletableFuture.completedFuture(client.typed(SCHEMA).position())),
                SOON);

        assertThat(position.index()).isPositive();
        assertThat(cluster.await(cluster.query(follower, Bytes.EMPTY, ReadMode.atLeast(position)), SOON))
                .isEqualTo(Bytes.ofLong(1));
        assertThat(replica(follower).typed(SCHEMA).position().index()).isGreaterThanOrEqualTo(position.index());
    }

    private PeerId startWith(int version) {
        prepare(3, 1);
        cluster.options(peer ->
                        options.version(builds.getOrDefault(peer, version)).build())
                .start();
        cluster.awaitLeader(SOON);
        awaitVersion(version);
        return cluster.awaitLeader(SOON);
    }

    private void upgrade(PeerId peer) {
        builds.put(peer, 2);
        node(peer).kill();
        restart(peer);
        cluster.awaitLeader(SOON);
    }

    private void upgradeFollower(PeerId peer) {
        PeerId leader = cluster.awaitLeader(SOON);
        assertThat(leader).isNotEqualTo(peer);
        upgrade(peer);
        awaitVersion(2);
        assertThat(cluster.awaitLeader(SOON)).isEqualTo(leader);
    }

    private void awaitVersion(int version) {
        runUntil(() -> cluster.peers().stream()
                .allMatch(peer -> cluster.status(peer).version().application() == version));
    }

    private CompletableFuture<Long> submit(String command, int version) {
        return remotely(client -> client.typed(SCHEMA).propose(command, version));
    }

    private void assertRefused(CompletableFuture<?> answer, String reason) {
        assertThat(failureOf(answer))
                .isInstanceOf(ConsensusException.NotSupported.class)
                .hasMessageContaining(reason);
    }
}
