// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.client.StateDigest;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.internal.disk.BudgetedDisk;
import io.consenso.internal.disk.SpaceState;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.spi.StateDisk;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.Restores;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What holds for the migrations of every kind of state. Converting a row takes a millisecond. */
abstract class MigrationContract extends ClusterTest<ReplicatedState> {
    static final int JOBS = 600;
    private static final PeerId REMOTE = PeerId.of("remote");

    private final Map<PeerId, Integer> versions = new HashMap<>();
    private final Map<Long, String> model = new TreeMap<>();
    private final List<CompletableFuture<Bytes>> replies = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long longestWaitNanos;
    private int written;

    Set<Integer> migrations = Set.of(2);
    Duration rowTime = Duration.ofMillis(1);
    boolean throwsForVersion;
    String expectedHalt = "a bad conversion";

    /** The members whose conversion throws once 100 rows are done. */
    final Set<PeerId> faulty = new HashSet<>();

    Runnable fault = () -> {
        throw new NumberFormatException("a bad row");
    };

    MigrationContract() {
        options.servesClients(true).trailingEntries(0).requestTimeout(Duration.ofSeconds(30));
    }

    abstract ReplicatedState machine(Build build);

    @Override
    public ReplicatedState machine(PeerId peer) {
        boolean isNew = versions.getOrDefault(peer, 1) > 1;
        boolean throwsNow = throwsForVersion;
        Runnable beforeRow = () -> {
            node(peer).takes(rowTime);
            if (faulty.contains(peer) && rowsDone(peer) >= 100) {
                fault.run();
            }
        };
        return machine(new Build(isNew ? migrations : Set.of(), beforeRow, () -> {
            if (throwsNow) {
                throw new IllegalStateException("a bad conversion");
            }
        }));
    }

    @Override
    public void forget() {
        versions.clear();
        model.clear();
        replies.clear();
    }

    /** Starts a group with version 1 and its jobs. */
    void startOld(int size, long seed) {
        prepare(size, seed);
        startOld();
    }

    private void startOld() {
        cluster.options(peer -> options.version(versions.getOrDefault(peer, 1)).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        for (long id = 0; id < JOBS; id++) {
            write(leader, List.of(2 * id), false);
        }
        awaitReplies();
    }

    void restartAs(PeerId peer, int version) {
        versions.put(peer, version);
        node(peer).kill();
        cluster.restart(peer);
        run(1);
        runUntil(() -> cluster.replica(peer).isPresent() || cluster.halted().containsKey(peer));
    }

    /** Returns the leader, when it has applied the first parts. */
    PeerId upgrade(int version) {
        cluster.peers().forEach(peer -> restartAs(peer, version));
        runUntil(() -> cluster.leader().filter(peer -> rowsDone(peer) > 0).isPresent());
        return cluster.leader().orElseThrow();
    }

    private void write(PeerId via, List<Long> ids, boolean mayRemove) {
        var command = new StringBuilder();
        for (long id : ids) {
            String text = mayRemove && random.nextInt(4) == 0 ? "" : "job" + written++;
            model.compute(id, (_, _) -> text.isEmpty() ? null : text);
            command.append(id).append('=').append(text).append('\n');
        }
        long start = node(via).host().nanoTime();
        replies.add(send(via, command.toString()).thenApply(reply -> {
            longestWaitNanos = Math.max(longestWaitNanos, node(via).host().nanoTime() - start);
            return reply;
        }));
    }

    /** Sends a command for this many random jobs every 10 ms. */
    void loadUntil(PeerId via, int jobs, BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertThat(i).as(() -> cluster.describe()).isLessThan(3_000);
            write(via, random.longs(jobs, 0, 2 * JOBS).boxed().toList(), true);
            run(10);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "true, false", "false, false"})
    void aMigrationLetsTheCommandsUseReleasedSpaceFirst(boolean isOnLeader, boolean doesSpaceReturn) {
        Set<PeerId> released = new HashSet<>();
        prepare(3, 1);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public StateDisk stateDisk() {
                return new BudgetedDisk() {
                    @Override
                    public SpaceState state() {
                        return released.contains(node.peer()) ? SpaceState.RELEASED : SpaceState.ENOUGH;
                    }

                    @Override
                    public void sync(Path path) throws IOException {
                        storage.stateDisk().sync(path);
                    }
                };
            }
        });
        startOld();
        PeerId leader = upgrade(2);
        PeerId full = isOnLeader ? leader : others(leader).getFirst();
        rowTime = Duration.ofMillis(10);
        released.add(full);
        run(2_000);
        long done = rowsDone(leader);

        write(leader, List.of(0L), true);
        awaitReplies();
        run(90_000);

        assertThat(done).isPositive().isEqualTo(rowsDone(leader));
        assertThat(replica(full).advice().orElse("")).contains("its reserve is released");
        if (doesSpaceReturn) {
            released.clear();
            run(2_000);
        } else {
            run(30_000);
        }
        assertThat(rowsDone(leader)).isNotEqualTo(done);
        runUntil(() -> cluster.peers().stream()
                .allMatch(peer -> replica(peer).migration().isEmpty()));
        assertJobs(2);
    }

    @Test
    void aSlowPartIsNamedAsAHold() {
        startOld(3, 1);
        PeerId leader = upgrade(2);
        rowTime = Duration.ofSeconds(2);
        runUntil(() -> cluster.replica(leader).orElseThrow().holds().contains("a part of a migration"));
        rowTime = Duration.ofMillis(1);
    }

    private void awaitReplies() {
        replies.forEach(reply -> cluster.await(reply, SOON));
        replies.clear();
    }

    Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    long rowsDone(PeerId peer) {
        return cluster.replica(peer)
                .flatMap(Replica::migration)
                .map(MigrationStatus::rowsDone)
                .orElse(0L);
    }

    Optional<String> problem(PeerId peer) {
        return replica(peer).migration().flatMap(MigrationStatus::problem);
    }

    int version(PeerId peer) {
        return cluster.status(peer).version().application();
    }

    void assertJobs(int version) {
        awaitReplies();
        Map<Long, String> expected = new TreeMap<>(model);
        expected.replaceAll((_, text) -> new Build(migrations, () -> {}, () -> {}).stored(text, version));
        for (PeerId peer : cluster.peersWithData()) {
            Bytes jobs = cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON);
            assertThat(jobs.toUtf8()).as("%s, seed %s", peer, simulation.seed()).isEqualTo(version + " " + expected);
            assertThat(version(peer)).isEqualTo(version);
            assertThat(replica(peer).divergences()).isEmpty();
        }
        assertThat(cluster.halted().values()).allMatch(cause -> cause.toString().contains(expectedHalt));
    }

    private Client client() {
        SimulatedNode remote = node(REMOTE);
        remote.start();
        run(1);
        return cluster.await(
                remote.call(() -> CompletableFuture.completedFuture(
                        Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host()))),
                SOON);
    }

    @Test
    void commandsOfTheOldVersionRunUntilTheLastPart() {
        startOld(3, 1);
        PeerId via = others(upgrade(2)).getFirst();
        CompletableFuture<Bytes> early = replica(via).propose(Bytes.EMPTY, 2);
        assertThat(cluster.await(send(via, ""), SOON).toLong()).isEqualTo(1);
        assertThat(replica(via).migration().orElseThrow().rowsLeft()).isBetween(JOBS / 2L, (long) JOBS);
        longestWaitNanos = 0;

        loadUntil(via, 2, () -> version(via) == 2);

        assertJobs(2);
        assertThat(Duration.ofNanos(longestWaitNanos)).isLessThan(Duration.ofMillis(100));
        assertThat(early)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ConsensusException.NotSupported.class);
        assertThat(cluster.await(replica(via).propose(Bytes.EMPTY, 2), SOON).toLong())
                .isEqualTo(2);
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).migration().isEmpty());
    }

    /** The commands write rows faster than the leader can convert them. */
    @Test
    void theMigrationEndsUnderOverload() {
        startOld(3, 1);
        PeerId leader = upgrade(2);

        loadUntil(leader, 1, () -> rowsDone(leader) > JOBS / 2);
        for (long next = 2 * JOBS; version(leader) == 1; ) {
            assertThat(next).isLessThan(30_000);
            replies.removeIf(reply -> reply.isDone() && !reply.isCompletedExceptionally());
            while (replies.size() < 20) {
                write(leader, LongStream.range(next, next + 10).boxed().toList(), false);
                next += 10;
            }
            run(1);
        }

        assertJobs(2);
    }

    @Test
    void theMigrationSurvivesCrashesFailOversAndSnapshots() {
        for (long seed = 1; seed <= 2; seed++) {
            startOld(3, seed);
            PeerId first = upgrade(2);
            PeerId via = others(first).get(0);
            PeerId behind = others(first).get(1);

            cluster.crash(behind);
            loadUntil(via, 1, () -> rowsDone(via) > 150);
            long taken = Math.min(checkpoint(via).index(), checkpoint(first).index());
            cluster.restart(behind);
            run(1);
            loadUntil(via, 1, () -> rowsDone(behind) > 150);
            assertThat(cluster.status(behind).snapshotIndex()).isGreaterThanOrEqualTo(taken);
            cluster.crash(first);
            long done = rowsDone(via);
            assertThat(version(via)).isEqualTo(1);
            loadUntil(via, 1, () -> rowsDone(via) > done + 50);
            cluster.restart(first);
            runUntil(() -> cluster.replica(first).isPresent());
            assertThat(rowsDone(first)).isGreaterThan(150);
            loadUntil(via, 1, () -> version(via) == 2);
            assertJobs(2);

            checkpoint(via);
            cluster.peers().forEach(peer -> restartAs(peer, 2));
            assertJobs(2);
        }
    }

    @Test
    void aMemberThatMissedTheEndFetchesTheNewVersion() {
        startOld(3, 1);
        PeerId leader = upgrade(2);
        PeerId behind = others(leader).getFirst();
        simulation.network().isolate(behind);
        loadUntil(leader, 1, () -> version(leader) == 2);
        run(100);
        others(behind).forEach(this::checkpoint);
        run(100);
        simulation.network().heal();

        assertJobs(2);
        assertThat(cluster.status(behind).snapshotIndex()).isPositive();
    }

    @Test
    void aStepThatThrowsStopsTheMigrationUntilACorrectedBuildLeads() {
        startOld(3, 1);
        faulty.addAll(cluster.peers());
        PeerId leader;
        try (var warnings = new Warnings()) {
            leader = upgrade(2);
            loadUntil(leader, 1, () -> problem(leader).isPresent());
            run(10_000);
            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("has stopped"))
                    .hasSize(1);
        }
        long done = rowsDone(leader);
        int before = written;
        loadUntil(leader, 5, () -> written > before + 300);
        assertJobs(1);
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).health().isReady() && rowsDone(peer) == done);
        assertRemoteView(leader);

        PeerId corrected = others(leader).getFirst();
        faulty.remove(corrected);
        restartAs(corrected, 2);
        run(2_000);
        cluster.await(cluster.transferLeadership(leader, corrected), SOON);
        runUntil(() -> version(corrected) == 2);

        assertJobs(2);
    }

    /** After the jump, the leader must compare the clocks again before it logs anything. */
    @Test
    void aStoppedMigrationIsRetriedAfterTheClocksJumpInItsSleep() {
        options.sleepAfter(Duration.ofSeconds(1));
        startOld(3, 1);
        faulty.addAll(cluster.peers());
        PeerId leader = upgrade(2);
        runUntil(() -> problem(leader).isPresent());
        run(45_000);
        long frames = simulation.network().delivered();
        run(2_000);
        assertThat(simulation.network().delivered()).as("the group sleeps").isEqualTo(frames);

        cluster.peers().forEach(peer -> node(peer).clock().stepWall(Duration.ofSeconds(30)));
        faulty.clear();
        run(60_000);

        assertThat(version(leader)).isEqualTo(2);
        assertJobs(2);
    }

    @Test
    void anErrorOfAStepHaltsNoReplica() {
        startOld(1, 1);
        PeerId only = cluster.peer(1);
        faulty.add(only);
        upgrade(2);
        for (Error error : List.of(
                new Error("not implemented"),
                new IOError(new IOException("malformed")),
                new OutOfMemoryError("Requested array size exceeds VM limit"))) {
            fault = () -> {
                throw error;
            };
            runUntil(() -> cluster.isHalted(only) || problem(only).orElse("").contains(error.getMessage()));
            assertThat(cluster.halted()).isEmpty();
        }
        faulty.clear();
        runUntil(() -> version(only) == 2);

        assertJobs(2);
    }

    @Test
    void aWitnessVotesForThePartsAndFollowsASnapshot() {
        prepare(3, 1);
        PeerId witness = cluster.peer(3);
        cluster.witnesses(witness);
        startOld();
        PeerId leader = upgrade(2);
        PeerId other = others(leader, witness).getFirst();
        cluster.crash(witness);
        loadUntil(leader, 1, () -> rowsDone(leader) > 100);
        checkpoint(leader);
        cluster.restart(witness);
        loadUntil(leader, 1, () -> rowsDone(leader) > 400);
        cluster.crash(other);
        loadUntil(leader, 1, () -> version(leader) == 2);
        cluster.restart(other);
        runUntil(() -> cluster.replica(other).isPresent());

        assertJobs(2);
    }

    @Test
    void handOversAndPlannedStopsDoNotWaitForTheEnd() {
        rowTime = Duration.ofMillis(10);
        startOld(3, 1);
        PeerId first = upgrade(2);
        PeerId via = others(first).get(0);
        PeerId second = others(first).get(1);
        CompletableFuture<Void> handOver = cluster.transferLeadership(first, second);
        loadUntil(via, 0, handOver::isDone);
        assertThat(handOver).isCompleted();
        for (PeerId peer : List.of(second, first)) {
            long done = rowsDone(via);
            write(via, List.of(0L, 1L, 2L), true);
            runUntil(() -> rowsDone(peer) > done + 20);
            node(peer).run(replica(peer)::close);
            restartAs(peer, 2);
            runUntil(() -> cluster.replica(peer).isPresent());
            assertThat(cluster.status(peer).snapshotIndex()).isPositive();
            assertThat(rowsDone(peer)).isGreaterThan(done + 20);
        }
        assertThat(version(via)).isEqualTo(1);
        runUntil(() -> version(via) == 2);

        assertJobs(2);
    }

    @Test
    void aBackupFromTheMiddleContinuesAndTakesANewMember() {
        rowTime = Duration.ofMillis(10);
        startOld(1, 1);
        PeerId first = upgrade(2);
        write(first, List.of(0L, 1L, 2L, 3L), true);
        awaitReplies();
        var backup = new ByteArrayOutputStream();
        Client client = client();
        cluster.await(node(REMOTE).call(() -> client.admin().backup(backup)), SOON);
        Map<Long, String> saved = Map.copyOf(model);

        prepare(2, 2);
        model.putAll(saved);
        PeerId second = cluster.peer(2);
        cluster.peers().forEach(peer -> versions.put(peer, 2));
        cluster.options(options.version(2).build()).storage((node, storage) -> {
            try {
                if (node.peer().equals(first)) {
                    Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, first);
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.voters(_ -> List.of(first)).joining(List.of(second)).start();
        runUntil(() -> cluster.leader().isPresent());
        write(first, List.of(0L, 4L), true);
        cluster.await(cluster.changeMembership(first, now -> now.withVoter(second, "n2")), SOON);
        assertJobs(1);
        runUntil(() -> version(second) == 2);

        assertJobs(2);
    }

    @Test
    void anArchivedMomentFromTheMiddleContinues() {
        var archive = new MemoryArchiveStore();
        options.archive(archive);
        rowTime = Duration.ofMillis(10);
        startOld(1, 1);
        PeerId first = upgrade(2);
        write(first, List.of(0L, 1L, 2L, 3L), true);
        awaitReplies();
        long index = cluster.status(first).appliedIndex();
        Map<Long, String> saved = Map.copyOf(model);
        runUntil(() -> version(first) == 2);

        prepare(1, 2);
        model.putAll(saved);
        versions.put(first, 2);
        Restores.prepare(cluster, archive, index);
        cluster.options(options.version(2).build()).start().awaitLeader(SOON);
        assertJobs(1);
        runUntil(() -> version(first) == 2);
        assertJobs(2);
    }

    /** A client sees the failure and the old version, and all members have the same state. */
    private void assertRemoteView(PeerId leader) {
        checkpoint(others(leader).getFirst());
        restartAs(others(leader).getFirst(), 2);
        cluster.awaitConverged(SOON);
        Client client = client();
        var details = cluster.await(node(REMOTE).call(() -> client.admin().details(leader, SOON)), SOON);
        assertThat(details.migration()).isEqualTo(replica(leader).migration());
        assertThat(details.migration().orElseThrow().toString()).contains("version 2", "stopped", "a bad row");
        CompletableFuture<Bytes> early = node(REMOTE).call(() -> client.propose(Bytes.EMPTY, 2));
        runUntil(early::isDone);
        assertThat(early)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ConsensusException.NotSupported.class);

        long index = cluster.await(node(REMOTE).call(() -> client.admin().check()), SOON);
        run(2_000);
        List<StateDigest> digests = cluster.peers().stream()
                .map(peer ->
                        cluster.await(node(REMOTE).call(() -> client.admin().checked(peer, index)), SOON))
                .toList();
        assertThat(digests)
                .containsOnly(digests.getFirst())
                .allMatch(digest -> digest.value().isPresent());
    }

    @Test
    void aFailureOfVersionRaisedHaltsUntilABuildDeclaresSteps() {
        startOld(3, 1);
        migrations = Set.of();
        throwsForVersion = true;
        cluster.peers().forEach(peer -> restartAs(peer, 2));
        runUntil(() -> cluster.halted().size() >= 2);
        assertThat(cluster.halted().values())
                .allSatisfy(cause -> assertThat(cause)
                        .hasMessageContainingAll(
                                "versionRaised() threw", "declare its work as a migration", "a bad conversion"));
        assertThat(cluster.peers()).allMatch(peer -> version(peer) == 1);

        migrations = Set.of(2);
        throwsForVersion = false;
        PeerId leader = upgrade(2);
        runUntil(() -> version(leader) == 2);

        assertJobs(2);
    }

    @Test
    void aCorrectedVersionRaisedCompletesAMigrationOnTheSameData() {
        startOld(3, 1);
        throwsForVersion = true;
        upgrade(2);
        runUntil(() -> cluster.halted().size() >= 2);

        throwsForVersion = false;
        cluster.peers().forEach(peer -> restartAs(peer, 2));
        runUntil(() -> cluster.leader().filter(peer -> version(peer) == 2).isPresent());
        cluster.replaceDisk(others(cluster.awaitLeader(SOON)).getFirst());
        run(5_000);
        assertJobs(2);
    }

    @Test
    void aJumpRunsTheMigrationsInOrder() {
        migrations = Set.of(2, 4);
        startOld(3, 1);
        PeerId leader = upgrade(5);

        loadUntil(leader, 1, () -> version(leader) == 3 && rowsDone(leader) > 50);
        checkpoint(others(leader).getFirst());
        restartAs(others(leader).getFirst(), 5);
        loadUntil(leader, 1, () -> version(leader) == 5);

        assertJobs(5);
    }

    @Test
    void aNewGroupPassesThroughAtOnce() {
        migrations = Set.of(2, 3);
        prepare(1, 1);
        versions.put(cluster.peer(1), 3);
        cluster.options(options.version(3).build()).start().awaitLeader(SOON);
        runUntil(() -> cluster.status(cluster.peer(1)).version().library() > 1);
        run(30);
        assertThat(version(cluster.peer(1))).isEqualTo(3);

        assertJobs(3);
    }

    /** The build has a new step, but still the former version. */
    @Test
    void aStepForAVersionThatTheGroupHasIsRefused() {
        startOld(1, 1);
        PeerId only = upgrade(3);
        runUntil(() -> version(only) == 3);
        checkpoint(only);
        migrations = Set.of();
        restartAs(only, 3);
        cluster.await(send(cluster.awaitLeader(SOON), ""), SOON);
        checkpoint(only);
        migrations = Set.of(2);
        restartAs(only, 3);
        assertJobs(3);

        migrations = Set.of(2, 3);
        restartAs(only, 3);
        run(100);
        assertThat(cluster.halted().get(only))
                .hasMessageContainingAll("has reached version 3 without", "a higher version");
    }

    @Test
    void aBuildWithoutTheStepsHaltsInTheMiddle() {
        startOld(3, 1);
        List<PeerId> followers = others(upgrade(2));
        checkpoint(followers.getFirst());
        migrations = Set.of();

        followers.forEach(peer -> restartAs(peer, 2));

        runUntil(() -> cluster.halted().size() == 2);
        assertThat(cluster.halted().values())
                .allSatisfy(cause -> assertThat(cause).hasMessageContaining("belongs to a migration to version 2"));
    }
}
