// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.Workload.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades a group node by node to a version that turns idempotency keys on, migrates a state with keys, or changes a rejection. */
@Tag("slow")
class KeyedUpgradeTrialTest {
    private static final Schema<String, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.UTF8, Codec.LONG);
    private static final Table<String, Long> BALANCES = Table.of("balances", String.class, Codec.LONG);
    private static final Table<String, Long> OPENING = Table.of("opening", String.class, Codec.LONG);
    private static final int SEEDS_MAX = 30;

    /** A command is a key, an account and an amount. The second build fills another table in a migration. */
    private static class Accounts extends RocksStateMachine<String, Bytes, Long, Bytes> {
        private final int build;
        private final int keysFrom;
        private final String overdraft;

        /** @param overdraft the code with which this build rejects an overdraft */
        Accounts(int build, int keysFrom, String overdraft) {
            super(SCHEMA, build == 1 ? List.of(BALANCES) : List.of(BALANCES, OPENING), List.of());
            this.build = build;
            this.keysFrom = keysFrom;
            this.overdraft = overdraft;
        }

        @Override
        protected Optional<String> idempotencyKey(String command, int version) {
            return version >= keysFrom ? Optional.of(command.split(" ", -1)[0]) : Optional.empty();
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return build == 1
                    ? List.of()
                    : List.of(MigrationStep.fill(2, BALANCES, OPENING, (account, balance) -> Map.of(account, balance)));
        }

        @Override
        protected Long apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            String[] words = command.split(" ", -1);
            long balance = tables.get(BALANCES, words[1]).orElse(0L) + Long.parseLong(words[2]);
            if (balance < 0) {
                throw new Rejected(overdraft, "says build " + build);
            }
            tables.put(BALANCES, words[1], balance);
            return balance;
        }
    }

    private static Workload payments(String prefix) {
        return Workload.perClient(_ -> new Workload.SimulatedClient() {
            @Override
            public Request next(RandomGenerator random) {
                String key = prefix + random.nextLong();
                return Request.command("", SCHEMA, key + " " + random.nextInt(20) + " " + random.nextInt(-9, 9));
            }

            @Override
            public void replied(Request request, Bytes reply) {
                assertThat(reply.toLong()).isNotNegative();
            }
        });
    }

    private static Trial<Accounts> trial(int keysFrom, String retriedPrefix, String newOverdraft) {
        return Trial.ofUpgrade(
                        Raft.engine(),
                        ApplicationBuild.of(1, () -> new Accounts(1, keysFrom, "OVERDRAFT")),
                        ApplicationBuild.of(2, () -> new Accounts(2, keysFrom, newOverdraft))
                                .withNewRequests(payments("new")))
                .replicas(3)
                .clients(4)
                .faultyFor(Duration.ofSeconds(15))
                .workload(payments("old"))
                .retrying(command -> command.payload().toUtf8().startsWith(retriedPrefix))
                .comparingWholeStates();
    }

    private static void upgrade(int keysFrom, String retriedPrefix) {
        Trial<Accounts> trial = trial(keysFrom, retriedPrefix, "OVERDRAFT");
        long duplicates = 0;
        for (int seed = 1; seed <= SEEDS_MAX && duplicates < 3; seed++) {
            duplicates += trial.runOnce(seed).effects().getOrDefault("retried commands that arrived twice", 0L);
        }
        assertThat(duplicates).isPositive();
    }

    @Test
    void aNewVersionTurnsKeysOn() {
        upgrade(2, "new");
    }

    @Test
    void keysOutlastAMigration() {
        upgrade(1, "");
    }

    /** The keys expire all the time, while members crash, fetch snapshots, migrate and change the library version. */
    @Test
    void replicasRemoveTheSameKeys() {
        IntFunction<Accounts> forgetful = build -> new Accounts(build, 1, "OVERDRAFT") {
            @Override
            protected Duration idempotencyKeyRetention(int version) {
                return Duration.ofMillis(version == 1 ? 4_000 : 500);
            }
        };
        Trial<Accounts> trial = Trial.ofUpgrade(
                        Raft.engine(),
                        ApplicationBuild.of(1, () -> forgetful.apply(1)),
                        ApplicationBuild.of(2, () -> forgetful.apply(2)))
                .replicas(3)
                .faultyFor(Duration.ofSeconds(15))
                .workload(payments("old"))
                .comparingWholeStates();

        assertThat(trial.run(10).effects()).isNotEmpty();
    }

    /** Both builds remember the rejection, and the replicas compare neither its code nor its text. */
    @Test
    void aRolloutMayChangeTheCodeOfARememberedRejection() {
        for (int seed = 1; seed <= 3; seed++) {
            assertThat(trial(1, "none", "NO_FUNDS").runOnce(seed).effects()).isNotEmpty();
        }
    }

    /**
     * The report names the overdraft, which both builds reject. Some runs begin below version 6 of the library, where only the
     * number in the queue of a later payment shows the difference.
     */
    @Test
    void aRolloutThatNoLongerRemembersARejectionFailsAtThatCommand() {
        List<String> reports = LongStream.rangeClosed(1, 4)
                .mapToObj(seed -> catchThrowableOfType(
                        AssertionError.class,
                        () -> trial(1, "none", "TOO_EARLY").runOnce(seed)))
                .map(AssertionError::getMessage)
                .toList();

        assertThat(reports)
                .filteredOn(report -> !report.contains("$idempotency-queue"))
                .noneMatch(report -> report.contains("the reply") || report.contains("replies"))
                .anySatisfy(report ->
                        assertThat(report).containsPattern("acknowledged with a rejection.* computes the rejection"));
    }
}
