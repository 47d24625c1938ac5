// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code replyAfterSeal}, no caller gets an outcome that a later build can silently replace. */
class ReplyAfterSealTest extends ClusterTest<ReplyAfterSealTest.Numbering> {
    private static final int OTHER_STEP = 1_000_000;

    private BiPredicate<PeerId, String> differs = (_, _) -> false;
    private BiConsumer<PeerId, String> onApply = (_, _) -> {};

    /** Gives each command the next number. */
    final class Numbering implements StateMachine {
        private final PeerId peer;
        private final TreeMap<Long, String> numbered = new TreeMap<>();

        Numbering(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public Bytes apply(Command command) {
            String text = command.payload().toUtf8();
            onApply.accept(peer, text);
            numbered.put(last() + (differs.test(peer, text) ? OTHER_STEP : 1), text);
            if (text.equals("reject")) {
                throw new ConsensusException.Rejected("no");
            }
            if (text.equals("who")) {
                return Bytes.ofUtf8(peer.value());
            }
            return text.equals("large") ? Bytes.wrap(new byte[1 << 20]) : Bytes.ofLong(last());
        }

        long last() {
            return numbered.isEmpty() ? 0 : numbered.lastKey();
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(last());
        }

        @Override
        public Snapshot snapshot() {
            StringBuilder lines = new StringBuilder();
            numbered.forEach((number, text) ->
                    lines.append(number).append(' ').append(text).append('\n'));
            return Bytes.ofUtf8(lines.toString())::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            numbered.clear();
            Bytes.readFrom(in)
                    .toUtf8()
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(parts -> numbered.put(Long.parseLong(parts[0]), parts[1]));
        }
    }

    ReplyAfterSealTest() {
        options.replyAfterSeal(true).servesClients(true);
    }

    @Override
    public Numbering machine(PeerId peer) {
        return new Numbering(peer);
    }

    @Override
    public void forget() {
        differs = (_, _) -> false;
        onApply = (_, _) -> {};
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void aBuildThatDiffersOnlyInTheLastAcknowledgedCommandAlwaysStops(int size, boolean isRemote) {
        for (int seed = 1; seed <= Seeds.share(19); seed++) {
            NavigableMap<Long, String> acknowledged = crashUnderLoadAndChangeTheBuild(size, isRemote, seed);
            assertThat(cluster.halted())
                    .as("seed %d", seed)
                    .hasSize(size)
                    .allSatisfy((_, cause) -> assertThat(cause).hasMessageContaining("acknowledged with"));

            differs = (_, _) -> false;
            restart(cluster.peers());
            for (PeerId peer : cluster.peers()) {
                last(peer);
                assertThat(cluster.machine(peer).numbered).as("seed %d", seed).containsAllEntriesOf(acknowledged);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void withoutTheOptionTheOtherOutcomeCanHoldButNeverSilently(int size, boolean isRemote) {
        options.replyAfterSeal(false);
        int replaced = 0;
        try (Warnings warnings = new Warnings()) {
            for (int seed = 1; seed <= Seeds.share(19); seed++) {
                crashUnderLoadAndChangeTheBuild(size, isRemote, seed);
                List<String> lines = BuildsTest.uncompared(warnings);
                if (cluster.halted().size() < size) {
                    assertThat(last(cluster.awaitLeader(SOON))).isGreaterThanOrEqualTo(OTHER_STEP);
                    assertThat(lines).as("seed %d", seed).isNotEmpty();
                    replaced++;
                }
            }
        }
        assertThat(replaced).isPositive();
    }

    /** Returns the acknowledged commands by their replies. The new build differs only in the last one. */
    private NavigableMap<Long, String> crashUnderLoadAndChangeTheBuild(int size, boolean isRemote, int seed) {
        begin(size, seed);
        RandomGenerator random = simulation.random("load");
        Function<String, CompletableFuture<Bytes>> caller =
                isRemote ? openClient() : command -> send(cluster.peers().get(random.nextInt(size)), command);
        if (seed % 3 == 0) {
            // Remote clients then repeat commands, and get their replies from the session.
            simulation.network().options(LinkOptions.hostile().withLoss(0.1).withDuplication(0.2));
        }
        NavigableMap<Long, String> acknowledged = new TreeMap<>();
        int wanted = 1 + random.nextInt(20);
        for (int i = 0; acknowledged.size() < wanted; i++) {
            assertThat(i).as("commands without a reply").isLessThan(10_000);
            String command = "c" + i;
            var _ = caller.apply(command).thenAccept(reply -> acknowledged.put(reply.toLong(), command));
            simulation.runUntil(() -> acknowledged.size() >= wanted, Duration.ofNanos(random.nextInt(3_000_000)));
        }
        simulation.run(Duration.ofNanos(seed % 2 == 0 ? random.nextInt(2_000_000) : 0));
        cluster.peers().forEach(cluster::crash);
        if (isRemote) {
            node(BuildsTest.REMOTE).crash();
        }
        simulation.network().options(LinkOptions.reliable());

        String last = acknowledged.lastEntry().getValue();
        differs = (_, command) -> command.equals(last);
        // A snapshot with the other outcome would end the way back.
        cluster.options(options.build().toBuilder()
                .snapshotEvery(1, 1, Duration.ofMillis(1))
                .build());
        restart(cluster.peers());
        simulation.runUntil(() -> cluster.halted().size() == size, Duration.ofSeconds(8));
        return acknowledged;
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void underFaultsNoReplyIsLostRepeatedOrReplaced(int size) {
        options.snapshotEvery(30, 1 << 20, Duration.ofSeconds(2)).trailingEntries(5);
        for (int seed = 1; seed <= Seeds.share(20); seed++) {
            NavigableMap<Long, String> acknowledged = loadUnderFaults(size, seed);
            assertThat(cluster.halted()).as("seed %d", seed).isEmpty();
            cluster.peers().forEach(cluster::crash);
            node(BuildsTest.REMOTE).crash();
            mend();

            String last = acknowledged.lastEntry().getValue();
            differs = (_, command) -> command.equals(last);
            restart(cluster.peers());
            run(5_000);
            for (PeerId peer : cluster.peers()) {
                if (cluster.replica(peer).orElseThrow().health().isReady()) {
                    assertThat(cluster.machine(peer).numbered)
                            .as("seed %d", seed)
                            .containsAllEntriesOf(acknowledged);
                }
            }

            differs = (_, _) -> false;
            restart(cluster.peers());
            for (PeerId peer : cluster.peers()) {
                propose(peer, "the last one of " + peer);
                NavigableMap<Long, String> numbered = cluster.machine(peer).numbered;
                assertThat(numbered).as("seed %d", seed).containsAllEntriesOf(acknowledged);
                assertThat(numbered.values()).as("seed %d", seed).doesNotHaveDuplicates();
            }
        }
    }

    /** Returns the acknowledged commands by their replies, at the moment of a reply. */
    private NavigableMap<Long, String> loadUnderFaults(int size, int seed) {
        begin(size, seed);
        RandomGenerator random = simulation.random("load");
        Function<String, CompletableFuture<Bytes>> remote = openClient();
        NavigableMap<Long, String> acknowledged = new TreeMap<>();
        int wanted = 50 + random.nextInt(200);
        for (int i = 0; acknowledged.size() < wanted; i++) {
            assertThat(i).as("commands without a reply, seed %d", seed).isLessThan(10_000);
            PeerId peer = cluster.peers().get(random.nextInt(size));
            String command = "c" + i;
            if (node(peer).isUp() && cluster.replica(peer).isPresent()) {
                var _ = (random.nextBoolean() ? remote.apply(command) : send(peer, command))
                        .thenAccept(reply -> acknowledged.put(reply.toLong(), command));
            }
            Duration pause = Duration.ofNanos(random.nextInt(random.nextBoolean() ? 3_000_000 : 100_000_000));
            if (!simulation.runUntil(() -> acknowledged.size() >= wanted, pause)) {
                disturb(random.nextBoolean() ? cluster.leader().orElse(peer) : peer, random);
            }
        }
        return acknowledged;
    }

    private void disturb(PeerId peer, RandomGenerator random) {
        switch (random.nextInt(60)) {
            case 0 -> cluster.crash(peer);
            case 1 -> simulation.network().isolate(peer);
            case 2 -> simulation.network().options(LinkOptions.hostile());
            case 3 -> node(peer).disk().stall(Duration.ofMillis(300));
            case 4 -> node(peer).disk().lowOnSpace(true);
            case 5 -> node(peer).pause(Duration.ofMillis(1_500));
            case 6, 7 -> {
                mend();
                cluster.peers().stream().filter(down -> !node(down).isUp()).forEach(cluster::restart);
            }
            default -> {}
        }
    }

    private void mend() {
        simulation.network().heal();
        simulation.network().options(LinkOptions.reliable());
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(false));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aCommandTakesOneMoreEntryAndDoesNotWaitForTheIdleSeal(int size) {
        PeerId leader = begin(size, 1);
        for (PeerId peer : cluster.peers()) {
            propose(peer, "opens the session");
            long before = cluster.status(leader).commitIndex();
            long start = simulation.now();
            propose(peer, "a");

            assertThat(Duration.ofNanos(simulation.now() - start)).isLessThan(Duration.ofMillis(25));
            run(1_000);
            assertThat(cluster.status(leader).commitIndex() - before).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "reject"})
    void aHeldOutcomeEndsAtTheDeadline(String command) {
        CompletableFuture<Bytes> reply = sendAndIsolate(begin(3, 1), command);
        run(9_000);
        assertThat(reply).isNotDone();
        run(1_100);

        assertUnknown(reply, "deadline");
    }

    @Test
    void aHeldReplyFailsOnClose() {
        PeerId leader = begin(3, 1);
        CompletableFuture<Bytes> reply = sendAndIsolate(leader, "a");
        node(leader).run(cluster.replica(leader).orElseThrow()::close);
        run(3_000);

        assertUnknown(reply, "stopped");
    }

    @Test
    void aReplicaThatDiffersHaltsWithoutGivingItsReply() {
        options.haltOnDivergence(true);
        PeerId odd = others(begin(3, 1)).getFirst();
        differs = (peer, _) -> peer.equals(odd);
        CompletableFuture<Bytes> reply = send(odd, "a");
        run(5_000);

        assertThat(cluster.halted()).containsOnlyKeys(odd);
        assertUnknown(reply, "halted");
    }

    @Test
    void aReplicaThatAcceptsDifferencesGivesItsReply() {
        options.haltOnDivergence(false);
        PeerId odd = others(begin(3, 1)).getFirst();
        differs = (peer, _) -> peer.equals(odd);

        assertThat(propose(odd, "a")).isEqualTo(OTHER_STEP);
    }

    @Test
    void theSealOfTheNextLeaderReleasesTheReply() {
        PeerId leader = begin(3, 1);
        CompletableFuture<Bytes> reply = sendAndIsolate(leader, "a");
        run(5_000);
        simulation.network().heal();

        assertThat(cluster.await(reply, SOON).toLong()).isEqualTo(1);
        assertThat(last(leader)).isEqualTo(1);
    }

    @Test
    void aFetchedSnapshotReplacesAHeldReply() {
        options.trailingEntries(0);
        PeerId leader = beginWithLateSeals();
        PeerId odd = others(leader).getFirst();
        differs = (peer, _) -> peer.equals(odd);
        CompletableFuture<Bytes> reply = sendAndIsolate(odd, "a");
        propose(leader, "b");
        others(odd).forEach(this::checkpoint);
        run(100);
        assertThat(reply).isNotDone();
        simulation.network().heal();

        assertThat(cluster.await(reply, SOON).toLong()).isEqualTo(1);
    }

    @Test
    void aLeaderSealsASnapshotThatEndsBeforeItsSeal() {
        PeerId waiting = others(beginWithLateSeals()).getFirst();
        CompletableFuture<Bytes> reply = sendAndIsolate(waiting, "a");
        others(waiting).forEach(this::checkpoint);
        cluster.options(options.build());
        restart(others(waiting));
        cluster.awaitLeader(SOON);
        assertThat(reply).isNotDone();
        simulation.network().heal();

        assertThat(cluster.await(reply, SOON).toLong()).isEqualTo(1);
    }

    @Test
    void aCommandWhoseSessionExpiresBeforeItsSealIsNotAppliedAgain() {
        options.sessionTtl(Duration.ofMillis(15));
        PeerId leader = begin(3, 1);
        PeerId follower = others(leader).getFirst();
        onApply = (peer, _) -> {
            if (peer.equals(leader)) {
                node(leader).takes(Duration.ofMillis(200));
            }
        };
        CompletableFuture<Bytes> first = send(follower, "a");
        run(30);

        assertThat(propose(follower, "b")).as("the number of b").isEqualTo(2);
        assertUnknown(first, "applied");
    }

    @Test
    void aSealInTheEntryThatEndsTheSessionStillReleasesTheReply() {
        options.sessionTtl(Duration.ofMillis(15));
        PeerId leader = beginWithLateSeals();
        PeerId follower = others(leader).getFirst();
        CompletableFuture<Bytes> first = send(follower, "a");
        run(30);
        assertThat(first).isNotDone();

        assertThat(propose(follower, "b")).isEqualTo(2);
        assertThat(cluster.await(first, SOON).toLong()).isEqualTo(1);
    }

    @Test
    void theOldestRepliesAreDroppedIfTheyTakeTooMuchMemory() {
        PeerId only = begin(1, 1);
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        Collections.nCopies(20, "large").forEach(command -> replies.add(send(only, command)));
        run(1_000);

        replies.subList(0, 5).forEach(reply -> assertUnknown(reply, "no longer stored"));
        assertThat(replies.subList(5, 20)).allSatisfy(reply -> assertThat(reply).isCompleted());
        assertThat(propose(only, "a")).isEqualTo(21);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntryThatIsSlowAfterALargeReplyIsSealed(boolean hasOption) {
        options.replyAfterSeal(hasOption);
        PeerId only = begin(1, 1);
        propose(only, "opens the session");
        run(200);
        onApply = (peer, command) -> node(peer).takes(Duration.ofMillis(command.equals("slow") ? 200 : 0));
        CompletableFuture<Bytes> first = send(only, "a");
        List<CompletableFuture<Bytes>> replies = List.of(first, send(only, "large"), send(only, "slow"));
        run(1_000);
        assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompleted());

        differs = (_, command) -> command.equals("slow");
        restart(List.of(only));
        runUntil(() -> cluster.isHalted(only));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false"})
    void aCommandInProgressGetsItsSealFromTheReserveOfTheDisks(int size, boolean isRemote) {
        PeerId leader = begin(size, 1);
        Function<String, CompletableFuture<Bytes>> caller = isRemote ? openClient() : command -> send(leader, command);
        cluster.await(caller.apply("opens the session"), SOON);
        onApply = (peer, _) -> node(peer).takes(Duration.ofMillis(500));
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(true));

        assertThat(cluster.await(caller.apply("a"), SOON).toLong()).isEqualTo(2);
        assertThatThrownBy(() -> propose(leader, "b")).isInstanceOf(ConsensusException.NoSpace.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupThatStartsFromSnapshotsLogsOneSealAndSleeps(boolean hasWitness) {
        options.sleepAfter(Duration.ofSeconds(2));
        prepare(3, 1);
        if (hasWitness) {
            cluster.witnesses(cluster.peer(3));
        }
        cluster.start();
        run(5_000);
        propose(cluster.peer(1), "a");
        run(200);
        cluster.peers().forEach(this::checkpoint);
        long before = cluster.status(cluster.peer(1)).commitIndex();
        restart(cluster.peers());
        run(20_000);
        long sent = simulation.network().sent();
        run(20_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(cluster.status(cluster.peer(1)).commitIndex() - before).isBetween(1L, 2L);
        assertThat(simulation.network().sent()).isEqualTo(sent);
    }

    @ParameterizedTest
    @CsvSource({"1, false, false", "1, true, false", "2, false, false", "2, true, false", "1, false, true"})
    void aNewBuildGivesNoReplyThatTheRollbackUndoes(int upgraded, boolean isRemote, boolean hasWitness) {
        List<PeerId> faulty = rollOutFaultyBuild(upgraded, hasWitness);
        CompletableFuture<Bytes> reply = isRemote ? openClient().apply("odd") : send(faulty.get(upgraded - 1), "odd");
        run(4_000);
        rollBack(faulty);

        assertThat(reply.exceptionally(_ -> Bytes.ofLong(1))
                        .getNow(Bytes.ofLong(1))
                        .toLong())
                .isEqualTo(1);
        assertThat(propose(faulty.getFirst(), "b")).isEqualTo(2);
        assertThat(overruled(faulty.getFirst())).isEmpty();

        PeerId emptied = cluster.peer(2);
        replaceDisk(emptied);
        assertThat(propose(emptied, "c")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void withoutTheOptionAnOverruledReplyIsListedAlsoAfterTheRollback(int upgraded) {
        options.replyAfterSeal(false).haltOnDivergence(true);
        List<PeerId> faulty = rollOutFaultyBuild(upgraded, false);
        PeerId leader = faulty.getFirst();
        propose(leader, "a");
        assertThat(propose(leader, "odd")).isGreaterThan(OTHER_STEP);
        long index = cluster.status(leader).appliedIndex();
        run(4_000);
        List<String> listed = overruled(leader);
        assertThat(listed).singleElement().asString().startsWith("the replies for entry " + index + ",");
        rollBack(faulty);

        assertThat(last(leader)).isEqualTo(2);
        assertThat(overruled(leader)).isEqualTo(listed);
        others(leader).forEach(peer -> assertThat(overruled(peer)).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repliesContinueWhileTheLastOldBuildIsDown(boolean hasWitness) {
        PeerId leader = rollOutFaultyBuild(hasWitness ? 1 : 2, hasWitness).getFirst();
        cluster.crash(cluster.peer(hasWitness ? 2 : 3));
        propose(leader, "a");
        run(3_000);
        long start = simulation.now();

        assertThat(propose(leader, "b")).isEqualTo(2);
        assertThat(Duration.ofNanos(simulation.now() - start)).isLessThan(Duration.ofMillis(25));
    }

    @Test
    void aReplyWaitsForSlowFollowers() {
        PeerId leader = begin(3, 1);
        onApply = (peer, _) -> node(peer).takes(Duration.ofMillis(peer.equals(leader) ? 0 : 300));
        CompletableFuture<Bytes> reply = send(leader, "a");
        run(200);

        assertThat(reply.isDone()).isFalse();
        assertThat(cluster.await(reply, SOON).toLong()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPlainMachineWhoseRepliesNameTheReplicaKeepsReplying(boolean hasWitness) {
        PeerId leader = beginThree(hasWitness);

        assertThat(cluster.await(send(leader, "who"), SOON).toUtf8()).isEqualTo(leader.value());
        run(5_000);
        assertThat(propose(leader, "a")).isEqualTo(2);
        assertThat(overruled(leader)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOldBuildKeepsReplyingAgainstFaultyNewOnes(boolean hasWitness) {
        List<PeerId> faulty = rollOutFaultyBuild(hasWitness ? 1 : 2, hasWitness);
        PeerId old = cluster.peer(faulty.size() + 1);
        handOverTo(old);

        assertThat(propose(old, "odd")).isEqualTo(1);
        rollBack(faulty);
        assertThat(propose(faulty.getFirst(), "b")).isEqualTo(2);
    }

    @Test
    void aLeaderThatDiffersFromTheSameBuildGivesNoReply() {
        PeerId leader = begin(3, 1);
        differs = (peer, _) -> peer.equals(leader);
        CompletableFuture<Bytes> reply = send(leader, "a");
        run(11_000);

        assertThat(reply).isCompletedExceptionally();
    }

    @Test
    void twoStrictVotersThatDifferReplyAgainOnceOneIsRebuilt() {
        options.haltOnDivergence(true);
        PeerId leader = beginThree(true);
        PeerId odd = others(leader).getFirst();
        differs = (peer, _) -> peer.equals(odd);
        CompletableFuture<Bytes> reply = send(leader, "a");
        run(11_000);
        assertThat(reply).isCompletedExceptionally();
        forget();
        replaceDisk(odd);

        assertThat(propose(leader, "b")).isEqualTo(2);
        assertThat(propose(odd, "c")).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aVoterAndAWitnessReplyWithoutTheOtherVoter(boolean losesLeader, boolean isSilent) {
        options.haltOnDivergence(true);
        PeerId leader = beginThree(true);
        PeerId lost = losesLeader ? leader : others(leader).getFirst();
        PeerId left = others(lost).getFirst();
        propose(left, "a");
        run(200);
        if (isSilent) {
            simulation.network().isolate(lost);
        } else {
            cluster.crash(lost);
        }
        propose(left, "b");
        assertQuickReply(left);
        restart(List.of(left));
        propose(left, "c");
        assertQuickReply(left);
    }

    @Test
    void aFollowerWithoutTheOptionDelaysNoReply() {
        options.replyAfterSeal(false);
        PeerId changed = others(begin(3, 1)).getFirst();
        cluster.options(options.replyAfterSeal(true).build());
        restart(List.of(changed));
        run(3_000);
        handOverTo(changed);
        cluster.crash(others(changed).getFirst());
        propose(changed, "opens the session");

        assertQuickReply(changed);
    }

    @Test
    void aGroupSleepsAfterAReplyAndRepliesWhenItWakes() {
        options.sleepAfter(Duration.ofSeconds(2));
        PeerId follower = others(begin(3, 1)).getFirst();
        propose(follower, "a");
        run(20_000);
        long sent = simulation.network().sent();
        run(20_000);

        assertThat(simulation.network().sent()).isEqualTo(sent);
        assertThat(propose(follower, "b")).isEqualTo(2);
    }

    @Test
    void aReplicaThatGoesOnReplyingListsOneLineForADifference() {
        options.replyAfterSeal(false).haltOnDivergence(false);
        PeerId leader = rollOutFaultyBuild(1, false).getFirst();
        Function<String, CompletableFuture<Bytes>> remote = openClient();
        for (int i = 0; i < 20; i++) {
            cluster.await(remote.apply("odd"), SOON);
            run(300);
        }

        assertThat(overruled(leader)).singleElement().asString().contains("and any later ones");
    }

    private void assertQuickReply(PeerId peer) {
        long start = simulation.now();
        propose(peer, "quick");
        assertThat(Duration.ofNanos(simulation.now() - start)).isLessThan(Duration.ofMillis(25));
    }

    private void replaceDisk(PeerId emptied) {
        cluster.crash(emptied);
        node(emptied).disk().wipe();
        cluster.restart(emptied);
        run(5_000);
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), emptied), SOON);
    }

    /** Gives some of three members a build that differs in the command "odd". The first of them leads. */
    private List<PeerId> rollOutFaultyBuild(int upgraded, boolean hasWitness) {
        beginThree(hasWitness);
        List<PeerId> faulty = cluster.peers().subList(0, upgraded);
        differs = (peer, command) -> faulty.contains(peer) && command.equals("odd");
        cluster.options(options.version(2).build());
        restart(faulty);
        run(5_000);
        handOverTo(faulty.getFirst());
        return faulty;
    }

    private PeerId beginThree(boolean hasWitness) {
        prepare(3, 1);
        if (hasWitness) {
            cluster.witnesses(cluster.peer(3));
        }
        cluster.start();
        run(5_000);
        return cluster.awaitLeader(SOON);
    }

    private void handOverTo(PeerId successor) {
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.await(
                node(leader)
                        .call(() ->
                                cluster.replica(leader).orElseThrow().admin().transferLeadership(successor)),
                SOON);
        run(1_000);
    }

    private void rollBack(List<PeerId> faulty) {
        differs = (_, _) -> false;
        cluster.options(options.version(1).build());
        restart(faulty);
        run(8_000);
    }

    private List<String> overruled(PeerId peer) {
        return cluster.replica(peer).orElseThrow().overruledReplies();
    }

    private PeerId begin(int size, long seed) {
        PeerId leader = start(size, seed);
        run(1_000);
        return leader;
    }

    /** Starts three members. Only the followers have the option, so a seal comes 50 ms late. */
    private PeerId beginWithLateSeals() {
        options.replyAfterSeal(false);
        PeerId leader = begin(3, 1);
        cluster.options(options.replyAfterSeal(true).build());
        for (PeerId follower : others(leader)) {
            restart(List.of(follower));
            last(follower);
        }
        assertThat(cluster.leader()).contains(leader);
        return leader;
    }

    /** Sends a command, and cuts its replica off when that applies it. */
    private CompletableFuture<Bytes> sendAndIsolate(PeerId caller, String command) {
        onApply = (peer, _) -> {
            if (peer.equals(caller)) {
                simulation.network().isolate(caller);
            }
        };
        CompletableFuture<Bytes> reply = send(caller, command);
        runUntil(() -> cluster.machine(caller).last() > 0);
        onApply = (_, _) -> {};
        return reply;
    }

    private void restart(List<PeerId> peers) {
        peers.stream().filter(peer -> node(peer).isUp()).forEach(cluster::crash);
        peers.forEach(cluster::restart);
        runUntil(() -> peers.stream().allMatch(peer -> cluster.replica(peer).isPresent()));
    }

    private Function<String, CompletableFuture<Bytes>> openClient() {
        SimulatedNode process = node(BuildsTest.REMOTE);
        process.start();
        run(1);
        Client client = cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()))),
                SOON);
        return command -> process.call(() -> client.propose(Bytes.ofUtf8(command)));
    }

    private long propose(PeerId peer, String command) {
        return cluster.await(send(peer, command), SOON).toLong();
    }

    private long last(PeerId peer) {
        return cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                .toLong();
    }

    private static void assertUnknown(CompletableFuture<Bytes> reply, String reason) {
        assertThat(reply).isDone();
        assertThatThrownBy(reply::join)
                .hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class)
                .hasMessageContaining(reason);
    }
}
