// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.MigratingState;
import io.consenso.SimpleStateMachine;
import io.consenso.StateMachine;
import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.Raft;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.Workload;
import io.consenso.tests.runtime.builds.Wallets.Home;
import io.consenso.tests.runtime.builds.Wallets.Order;
import io.consenso.tests.runtime.builds.Wallets.Verb;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link Trial#ofUpgrade}, and the versions in a trial of one build. */
@Tag("slow")
class UpgradeTrialTest {
    private static final int SEEDS = 3;

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void theModelOfOneBuildLearnsTheVersions(Protocol protocol) {
        Trial<Stepping> trial = small(Trial.of(protocol.engine(Protocol.ELECTION_TIMEOUT), () -> new Stepping(false)))
                .workload(UpgradeTrialTest::countOrRead)
                .faultyFor(Duration.ofSeconds(10));
        assertThat(passes(trial, SEEDS).acknowledged()).isPositive();
    }

    @Test
    void aWrongAnswerOfAStateMachineWithVersionsFails() {
        assertThatThrownBy(() -> small(Trial.of(Raft.engine(), () -> new Stepping(true)))
                        .workload(UpgradeTrialTest::countOrRead)
                        .faultyFor(Duration.ofSeconds(10))
                        .runOnce(1))
                .hasMessageContainingAll("not linearizable", "the group", "the state machine alone");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aCorrectVersionInTheHeapPasses(Protocol protocol) {
        assertThat(passes(toCents(protocol, Home.HEAP), 8).effects())
                .containsKeys(
                        "upgrades of one node",
                        "upgrades of all nodes at once",
                        "returns to the old build",
                        "restarts of all upgraded nodes");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aCorrectVersionInRocksDbPasses(Protocol protocol) {
        assertThat(passes(toCents(protocol, Home.ROCKSDB), 1).effects()).containsKey("runs with a state in files");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aCorrectVersionPassesWithPartitions(Protocol protocol) {
        assertThat(passes(toCents(protocol, Home.HEAP).withPartitions(2), SEEDS).effects())
                .containsKeys("upgrades of one node", "restarts of all upgraded nodes");
    }

    @Tag("long")
    @Test
    void aMigrationPassesWithPartitions() {
        assertThat(passes(upgrade(Home.ROCKSDB, 2, Change.MIGRATION).withPartitions(2), 1)
                        .effects())
                .containsKey("restarts of all upgraded nodes");
    }

    @Tag("long")
    @Test
    void aRenamedCommandFailsWithPartitions() {
        alwaysFails(upgrade(Home.HEAP, 2, Change.RENAMED_COMMAND).withPartitions(2), "different outcomes");
    }

    @Tag("long")
    @Test
    void oneBuildThatKnowsVersionsStaysAtTheFirstWithPartitions() {
        Trial<?> trial = small(Trial.of(Raft.engine(), () -> new Stepping(false)))
                .withPartitions(1)
                .atEnd("the version", state -> assertThat(state.version).isOne())
                .workload(UpgradeTrialTest::countOrRead);
        Trial<?> withoutVersions = small(Trial.of(Raft.engine(), Expiring::new)).withPartitions(1);

        assertThat(withoutVersions.runOnce(4).effects()).containsKey("runs that replace nodes during the faults");
        assertThat(trial.runOnce(4).effects()).doesNotContainKey("runs that replace nodes during the faults");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aCorrectVersionPassesInEveryKindOfGroup(Protocol protocol) {
        TestedEngine<?> engine = protocol == Protocol.RAFT ? new TestedRaft() : new TestedPaxos();
        List<Trial<?>> trials = List.of(
                toCents(protocol, Home.HEAP).replicas(1, 2, 5).groups(1, 3),
                toCents(protocol, Home.HEAP).withWitness(),
                toCents(protocol, Home.HEAP).withAutopilot(),
                toCents(protocol, Home.HEAP).engines(engine::factory),
                small(Trial.ofUpgrade(
                                engine.factory(), Home.HEAP.build(1, Change.NONE), Home.HEAP.build(1, Change.CENTS)))
                        .workload(requests()));
        trials.forEach(trial -> assertThat(trial.clients(2, 4)
                        .faultyFor(Duration.ofSeconds(20))
                        .run(10)
                        .applied())
                .isPositive());
        assertThat(toCents(protocol, Home.ROCKSDB).run(4).applied()).isPositive();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void nodesAreReplacedDuringTheDefaultFaults(Protocol protocol) {
        Trial<?> trial = Trial.ofUpgrade(
                        protocol.engine(Protocol.ELECTION_TIMEOUT),
                        Home.HEAP.build(1, Change.NONE),
                        Home.HEAP.build(2, Change.CENTS))
                .workload(requests());
        assertThat(passes(trial, 8).effects()).containsEntry("runs that replace nodes during the faults", 8L);
    }

    @Tag("long")
    @Test
    void aGroupWithoutCommandsIsUpgradedDuringTheFaultsAndAgainAfterThem() {
        FaultSchedule silence = FaultSchedule.parse("0s isolate n1 8s; 0s isolate n2 8s");
        assertThat(upgrade(Home.HEAP, 2, Change.CENTS)
                        .schedule(silence)
                        .runOnce(1)
                        .effects())
                .containsEntry("runs that replace nodes during the faults", 1L)
                .containsEntry("runs in which the old build accepts commands", 1L);
        alwaysFails(upgrade(Home.HEAP, 2, Change.RENAMED_COMMAND).schedule(silence), "different outcomes");
    }

    @Tag("long")
    @Test
    void aMoveFromTheHeapToRocksDbPasses() {
        Trial<?> trial = small(Trial.ofUpgrade(
                        Raft.engine(), Home.HEAP.build(1, Change.NONE), Home.ROCKSDB.build(2, Change.MOVED_TO_DISK)))
                .workload(requests());
        assertThat(passes(trial, SEEDS).effects()).containsKey("runs with a state in files");
    }

    @Test
    @Tag("long")
    void aMigrationPassesUnlessItsStepThrows() {
        assertThat(passes(upgrade(Home.ROCKSDB, 2, Change.MIGRATION), SEEDS).applied())
                .isPositive();
        assertThatThrownBy(
                        () -> upgrade(Home.ROCKSDB, 2, Change.STUCK_MIGRATION).runOnce(1))
                .hasMessageContainingAll("does not reach version 2", "no rate");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void theEffectsOfARisePassInEveryTrial(Home home) {
        assertThat(passes(upgrade(home, 2, Change.BONUS), 12).applied()).isPositive();
        Trial<?> ofOneBuild = Trial.of(
                Raft.engine(),
                () -> home == Home.HEAP ? new Wallets.InHeap(Change.BONUS) : new Wallets.InRocks(Change.BONUS));
        assertThat(passes(ofOneBuild.workload(requests()), 6).applied()).isPositive();
    }

    @Test
    @Tag("long")
    void theModelLearnsOfExpiredSessions() {
        List<Long> expired = new ArrayList<>();
        small(Trial.of(Raft.engine(), Expiring::new))
                .atEnd("expiries", state -> expired.add(state.sessions))
                .runOnce(4);
        assertThat(expired).isNotEmpty().allMatch(sessions -> sessions > 0);
    }

    @Test
    @Tag("long")
    void aSnapshotThatTheOldBuildCannotRestoreFailsInEveryRun() {
        alwaysFails(upgrade(Home.HEAP, 2, Change.EARLY_SNAPSHOT), "restore", "of the old build", "\"#");
    }

    @Test
    void aTrialFailsIfTheOldBuildAcceptsNoCommand() {
        Trial<?> withoutWorkload = small(Trial.ofUpgrade(
                Raft.engine(), Home.HEAP.build(1, Change.NONE), Home.HEAP.build(1, Change.RENAMED_COMMAND)));
        assertThatThrownBy(() -> withoutWorkload.run(1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the old build has accepted no command");
    }

    @Test
    @Tag("long")
    void aReportSaysThatAFailureNeedsNoFault() {
        Trial<?> trial = upgrade(Home.HEAP, 2, Change.LARGE_CONVERSION)
                .faultyFor(Duration.ofSeconds(1))
                .schedule(FaultSchedule.parse(""));
        assertThatThrownBy(() -> trial.run(1))
                .hasMessageContaining("it fails without any fault")
                .hasMessageNotContaining("nothing breaks");
    }

    @Tag("long")
    @Test
    void aReportShowsWhyAQueryFails() {
        assertThatThrownBy(() -> upgrade(Home.HEAP, 1, Change.FAILING_QUERY).runOnce(1))
                .hasMessageContainingAll("query", "no index");
    }

    @Test
    @Tag("long")
    void aMigrationMayLogMoreThanTheCommands() {
        assertThat(passes(bulkyMigration(), 1).applied()).isPositive();
    }

    private static Trial<Bulky> bulkyMigration() {
        return small(
                Trial.ofUpgrade(Raft.engine(), ApplicationBuild.of(1, Bulky::new), ApplicationBuild.of(2, Bulky::new)));
    }

    /** Counts the parts of its migration, which has 500 kB. */
    private static final class Bulky implements StateMachine, MigratingState {
        private static final int PARTS = 500;

        private long parts;

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Set<Integer> migrationVersions() {
            return Set.of(2);
        }

        @Override
        public Part planPart(int version, int rowsMax) {
            return new Part(Bytes.wrap(new byte[1_000]), 1, PARTS - parts - 1);
        }

        @Override
        public void applyPart(int version, Bytes changes) {
            parts++;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(parts)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            parts = Bytes.readFrom(in).toLong();
        }
    }

    @Test
    @Tag("long")
    void theChecksRunOnTheNewBuildAndSeeItsNewCommands() {
        List<Long> tipped = new ArrayList<>();
        ApplicationBuild<Wallets.InHeap> next = ApplicationBuild.of(2, () -> new Wallets.InHeap(Change.CENTS))
                .withNewRequests(Workload.commands(Wallets.SCHEMA, _ -> new Order(Verb.TIP, "waiter", 1)));
        small(Trial.ofUpgrade(Raft.engine(), ApplicationBuild.of(1, () -> new Wallets.InHeap(Change.NONE)), next))
                .workload(requests())
                .digest(wallets -> 1 + wallets.answer("w0"))
                .atEnd("tips", wallets -> tipped.add(wallets.answer("waiter")))
                .runOnce(1);
        assertThat(tipped).hasSize(3).allMatch(cents -> cents > 0);
    }

    @Test
    @Tag("long")
    void aDigestThatDiffersInTheNewBuildFails() {
        List<StateMachine> seen = new ArrayList<>();
        alwaysFails(
                upgrade(Home.HEAP, 1, Change.NONE).digest(state -> {
                    seen.add(state);
                    return seen.size();
                }),
                "replicas differ in the digest of their states");
    }

    @ParameterizedTest
    @EnumSource
    void aRenamedCommandFails(Home home) {
        alwaysFails(
                upgrade(home, 1, Change.RENAMED_COMMAND),
                "the old build on n",
                "applies Order[verb=DEPOSIT, wallet=w",
                "the new build on n",
                "unknown type DEPOSIT");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aConversionThatThrowsFails(Home home) {
        alwaysFails(
                upgrade(home, 2, Change.LARGE_CONVERSION),
                "versionRaised(2) of the new build on n",
                home == Home.HEAP ? "too many wallets" : "can write at most");
    }

    @Test
    @Tag("long")
    void aNullableFieldThatChangesTheRowsFails() {
        alwaysFails(
                upgrade(Home.ROCKSDB, 1, Change.NULLABLE_FIELD),
                "applies Order[verb=DEPOSIT",
                "the old build on n",
                "the new build on n",
                "{amount:",
                ",note:null}");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void anExceptionForOldInputFails(Home home) {
        alwaysFails(upgrade(home, 1, Change.BAD_JSON), "applies Order[", "the new build on n", "throws", "no JSON: w");
    }

    @Test
    @Tag("long")
    void aLaterTimerFails() {
        alwaysFails(upgrade(Home.HEAP, 1, Change.LATER_TIMER), "applies Order[verb=LATER", "sets the timer \"w");
    }

    @Test
    void aSnapshotThatCannotBeRestoredFails() {
        alwaysFails(upgrade(Home.HEAP, 1, Change.NEW_SNAPSHOT), "restore", "of the new build on n", "unknown format");
    }

    @Test
    void aNewCommandWithoutANewVersionFails() {
        ApplicationBuild<?> next = Home.HEAP
                .build(1, Change.RENAMED_COMMAND)
                .withWorkload(Workload.commands(Wallets.schema(Change.RENAMED_COMMAND), _ -> Wallets.deposit("w0", 1)));
        ApplicationBuild<?> old = Home.HEAP
                .build(1, Change.NONE)
                .withWorkload(Workload.commands(Wallets.SCHEMA, _ -> new Order(Verb.CANCEL, "w0", 0)));
        Trial<?> trial = small(Trial.ofUpgrade(Raft.engine(), old, next));
        assertThatThrownBy(() -> passes(trial, 8)).hasMessageContainingAll("\"PAY_IN w0 1\"", "the old build on n");
    }

    @Test
    @Tag("long")
    void effectsInAnotherOrderPass() {
        Trial<?> trial = small(Trial.ofUpgrade(
                        Raft.engine(),
                        ApplicationBuild.of(1, () -> new Reminding(true)),
                        ApplicationBuild.of(1, () -> new Reminding(false))))
                .workload(Workload.commands(random -> Bytes.ofLong(1 + random.nextInt(500))));
        assertThat(passes(trial, SEEDS).effects().get("timers fired")).isPositive();
    }

    @Test
    @Tag("long")
    void swappedPutsPass() {
        assertThat(passes(upgrade(Home.ROCKSDB, 1, Change.SWAPPED_PUTS), SEEDS).effects())
                .containsKey("upgrades of one node");
    }

    @Test
    void refusesBuildsThatDoNotFit() {
        ApplicationBuild<?> second = Home.HEAP.build(2, Change.CENTS);
        assertThatThrownBy(() -> Trial.ofUpgrade(Raft.engine(), second, Home.HEAP.build(1, Change.NONE)))
                .hasMessageContaining("below version 2");
        assertThatThrownBy(() -> Trial.ofUpgrade(
                                Raft.engine(), ApplicationBuild.of(1, () -> new Stepping(false)), second)
                        .runOnce(1))
                .hasMessageContaining("both an EffectSource");
        assertThatThrownBy(() -> Home.HEAP.build(0, Change.NONE)).hasMessageContaining("the first version is 1");
    }

    private static Trial<?> toCents(Protocol protocol, Home home) {
        Workload tips = Workload.commands(Wallets.SCHEMA, random -> new Order(Verb.TIP, "w0", 1 + random.nextInt(99)));
        return small(Trial.ofUpgrade(
                        protocol.engine(Protocol.ELECTION_TIMEOUT),
                        home.build(1, Change.NONE),
                        home.build(2, Change.CENTS).withNewRequests(tips)))
                .workload(requests());
    }

    private static Trial<StateMachine> upgrade(Home home, int version, Change change) {
        return small(Trial.ofUpgrade(Raft.engine(), home.build(1, Change.NONE), home.build(version, change)))
                .workload(requests());
    }

    private static <S extends StateMachine> Trial<S> small(Trial<S> trial) {
        return trial.replicas(3).clients(2).faultyFor(Duration.ofSeconds(8));
    }

    private static Workload requests() {
        List<Verb> verbs = List.of(Verb.DEPOSIT, Verb.DEPOSIT, Verb.LATER, Verb.CANCEL, Verb.FAIL);
        return (random, _) -> {
            String wallet = "w" + random.nextInt(3);
            return random.nextInt(4) == 0
                    ? Workload.Request.query("", Wallets.SCHEMA, wallet)
                    : Workload.Request.command(
                            "",
                            Wallets.SCHEMA,
                            new Order(verbs.get(random.nextInt(verbs.size())), wallet, 1 + random.nextInt(9)));
        };
    }

    private static Workload.Request countOrRead(RandomGenerator random, int client) {
        return new Workload.Request("", Bytes.EMPTY, random.nextBoolean());
    }

    private static TrialReport passes(Trial<?> trial, int seeds) {
        return LongStream.rangeClosed(1, seeds).mapToObj(trial::runOnce).reduce(TrialReport.NONE, TrialReport::plus);
    }

    /** Every run fails, and at least one with all these words. The others have met the change in another way. */
    private static void alwaysFails(Trial<?> trial, String... words) {
        List<String> messages = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                trial.runOnce(seed);
            } catch (AssertionError e) {
                messages.add(String.valueOf(e.getMessage()));
            }
        }
        assertThat(messages)
                .hasSize(SEEDS)
                .anySatisfy(message -> assertThat(message).contains(words));
    }

    /** Replaces a timer, and emits an event before or after that. */
    private static final class Reminding extends SimpleStateMachine<Long, Long> {
        private final boolean emitsFirst;

        Reminding(boolean emitsFirst) {
            super(Codec.LONG, Codec.LONG);
            this.emitsFirst = emitsFirst;
        }

        @Override
        protected Long apply(Long delayMillis) {
            if (emitsFirst) {
                effects().emit(Bytes.ofLong(delayMillis));
            }
            boolean wasSet = context().cancel("reminder");
            if (delayMillis > 0) {
                context().schedule("reminder", context().timeMillis() + delayMillis, 0L);
            }
            if (!emitsFirst) {
                effects().emit(Bytes.ofLong(delayMillis));
            }
            return wasSet ? 1L : 0L;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    /** Replies with the number of sessions that have expired. */
    private static final class Expiring implements StateMachine {
        private long sessions;

        @Override
        public void sessionExpired(long session, long timeMillis) {
            sessions++;
        }

        @Override
        public Bytes apply(Command command) {
            return Bytes.ofLong(sessions);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(sessions);
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(sessions)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sessions = Bytes.readFrom(in).toLong();
        }
    }

    /** Counts in steps of its version, and shows the version in its answers. */
    private static final class Stepping implements StateMachine {
        private final boolean countsQueries;
        private int version = 1;
        private long value;
        private long queries;

        Stepping(boolean countsQueries) {
            this.countsQueries = countsQueries;
        }

        @Override
        public void versionRaised(int raised) {
            version = raised;
        }

        @Override
        public Bytes apply(Command command) {
            value += version;
            return Bytes.ofLong(value);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofUtf8(
                    value + " in version " + version + (countsQueries && version > 2 ? " " + ++queries : ""));
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(value)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = Bytes.readFrom(in).toLong();
        }
    }
}
