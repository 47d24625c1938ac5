// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test makes a mistake in a step, follows the advice, and then replaces a disk. */
@Tag("process")
class CorrectedMigrationTest extends ClusterTest<ReplicatedState> {
    private static final int ROWS = 1_500;
    private static final Table<Long, String> USERS = Table.of("users", Codec.LONG, Codec.UTF8);
    private static final TableIndex<String, Long, String> UNIQUE =
            USERS.index("by-name", String.class, name -> name).unique();

    private static final TableIndex<String, Long, String> FAULTY = USERS.index(
                    "by-name", String.class, CorrectedMigrationTest::clashing)
            .unique();
    private static final TableIndex<String, Long, String> CORRECTED = FAULTY.onlyIf(name -> !name.equals("u700"));

    private final Map<PeerId, Release> releases = new HashMap<>();
    private final List<Users> created = new ArrayList<>();

    /** Gives the users 700 and 1200 the same name. */
    private static String clashing(String name) {
        return name.equals("u700") ? "u1200" : name;
    }

    private record Release(
            List<Table<?, ?>> tables, List<TableIndex<String, Long, String>> indexes, List<MigrationStep> steps) {
        Release with(Table<?, ?> table) {
            return new Release(List.of(USERS, table), indexes, steps);
        }

        static Release of(TableIndex<String, Long, String> index, MigrationStep... others) {
            List<MigrationStep> steps = new ArrayList<>(List.of(others));
            steps.add(MigrationStep.index(2, index));
            return new Release(List.of(USERS), List.of(index), steps);
        }
    }

    /** The empty command adds all users, and a number removes one. A query counts the entries of the index. */
    private static final class Users extends RocksStateMachine<String, String, Bytes, Bytes> {
        private final Release release;

        Users(Release release) {
            super(Schema.of(Codec.UTF8, Codec.BYTES).withQueries(Codec.UTF8), release.tables(), release.indexes());
            this.release = release;
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return release.steps();
        }

        @Override
        protected Bytes apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            if (command.isEmpty()) {
                for (long id = 0; id < ROWS; id++) {
                    tables.put(USERS, id, "u" + id);
                }
            } else {
                tables.delete(USERS, Long.parseLong(command));
            }
            return Bytes.EMPTY;
        }

        @Override
        protected Bytes answer(String query, TableView view) {
            return Bytes.ofLong(view.scan(release.indexes().getFirst().all()).count());
        }
    }

    @Override
    public ReplicatedState machine(PeerId peer) {
        var users = new Users(releases.getOrDefault(peer, new Release(List.of(USERS), List.of(), List.of())));
        created.add(users);
        return users;
    }

    @Override
    public void forget() {
        releases.clear();
    }

    @AfterEach
    void closeMachines() {
        created.forEach(Users::close);
    }

    private void startOld() {
        prepare(3, 1);
        cluster.options(
                peer -> options.version(releases.containsKey(peer) ? 2 : 1).build());
        cluster.await(send(cluster.start().awaitLeader(SOON), ""), SOON);
    }

    private void stopWith(Release faulty) {
        startOld();
        cluster.peers().forEach(peer -> deploy(peer, faulty));
        runUntil(() -> cluster.leader().flatMap(this::problem).isPresent());
        run(500);
        cluster.peers().forEach(this::checkpoint);
    }

    private void deploy(PeerId peer, Release release) {
        releases.put(peer, release);
        node(peer).kill();
        cluster.restart(peer);
        run(1);
    }

    private Optional<String> problem(PeerId peer) {
        return cluster.replica(peer).flatMap(Replica::migration).flatMap(MigrationStatus::problem);
    }

    private void awaitReport(List<PeerId> members, String text) {
        runUntil(
                () -> members.stream().allMatch(peer -> problem(peer).orElse("").contains(text)));
        for (PeerId peer : members) {
            assertThat(cluster.replica(peer).flatMap(Replica::advice).orElseThrow())
                    .contains(text);
        }
    }

    private void assertEnds(long entries, PeerId... onceHalted) {
        runUntil(() -> cluster.leader()
                .filter(peer -> cluster.status(peer).version().application() == 2)
                .isPresent());
        cluster.replaceDisk(others(cluster.awaitLeader(SOON)).getFirst());
        run(5_000);
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                            .toLong())
                    .isEqualTo(entries);
            assertThat(problem(peer)).isEmpty();
        }
        assertThat(cluster.halted().keySet()).isSubsetOf(onceHalted);
    }

    @Test
    void aCorrectedIndexStartsOverAndWaitsForEveryMember() {
        stopWith(Release.of(FAULTY));
        PeerId former = cluster.awaitLeader(SOON);
        PeerId first = others(former).get(0);
        PeerId last = others(former).get(1);
        deploy(first, Release.of(CORRECTED));
        run(2_000);
        awaitReport(cluster.peers(), "700 and 1200");

        cluster.await(cluster.transferLeadership(former, first), SOON);
        deploy(former, Release.of(CORRECTED));
        awaitReport(cluster.peers(), "the build of " + last + " cannot use the result");
        cluster.crash(last);
        awaitReport(others(last), "it waits for [" + last + "] to confirm");
        deploy(last, Release.of(CORRECTED));

        assertEnds(ROWS - 1);
    }

    @Test
    void deletingADuplicateContinuesTheMigration() {
        stopWith(Release.of(FAULTY));
        cluster.await(send(cluster.awaitLeader(SOON), "700"), SOON);
        assertEnds(ROWS - 1);
    }

    @Test
    void aCorrectedConversionReplacesTheDuplicateOfTheFormerOne() {
        stopWith(Release.of(UNIQUE, MigrationStep.convert(2, USERS, USERS, (_, name) -> clashing(name))));
        Release corrected = Release.of(UNIQUE, MigrationStep.convert(2, USERS, USERS, (_, name) -> name));
        cluster.peers().forEach(peer -> deploy(peer, corrected));
        assertEnds(ROWS);
    }

    @Test
    void aFillThatHasStoppedStartsOver() {
        stopWith(Release.of(
                UNIQUE, MigrationStep.fill(2, USERS, USERS, (id, name) -> Map.of(id == 700 ? 1_200L : id, name))));
        Release corrected = Release.of(UNIQUE, MigrationStep.fill(2, USERS, USERS, (id, name) -> Map.of(id, name)));
        cluster.peers().forEach(peer -> deploy(peer, corrected));
        assertEnds(ROWS);
    }

    /** The index has the rows that the conversion has left as they were. */
    private static Release converting(UnaryOperator<String> upgrade) {
        Table<Long, String> table =
                USERS.convertedIn(2, Codec.UTF8, (_, name) -> upgrade.apply(name), (_, name) -> name);
        var index = table.index("intact", String.class, name -> name).onlyIf(name -> name.startsWith("u"));
        return new Release(List.of(table), List.of(index), List.of(MigrationStep.index(2, index)));
    }

    @Test
    void aCorrectedConvertedInKeepsNoRowOfTheFormerFunction() {
        stopWith(converting(name -> name.equals("u700") ? name.substring(9) : name.replace("u55", "wrong")));
        cluster.peers().forEach(peer -> deploy(peer, converting(name -> name)));
        assertEnds(ROWS);
    }

    private static Release filling(Codec<String> keys, UnaryOperator<String> key) {
        Table<String, Long> ids = Table.of("ids", keys, Codec.LONG);
        return Release.of(UNIQUE, MigrationStep.fill(2, USERS, ids, (id, name) -> Map.of(key.apply(name), id)))
                .with(ids);
    }

    @Test
    void aStepMayWriteKeysThatAreNeverDecoded() {
        Codec<String> oneWay = Codec.of(name -> Bytes.ofUtf8(name).toArray(), _ -> {
            throw new UnsupportedOperationException();
        });
        startOld();
        cluster.peers().forEach(peer -> deploy(peer, filling(oneWay, name -> name)));
        assertEnds(ROWS);
    }

    @Test
    void aCorrectedCodecOfTheKeysStartsOver() {
        stopWith(filling(Codec.UTF8, name -> name.equals("u700") ? name.substring(9) : name));
        Codec<String> capital = Codec.of(
                name -> Bytes.ofUtf8(name.replace('u', 'U')).toArray(),
                bytes -> Bytes.wrap(bytes).toUtf8());
        List<String> filled = new ArrayList<>();
        cluster.peers()
                .forEach(peer -> deploy(peer, filling(capital, name -> {
                    filled.add(name);
                    return name;
                })));
        assertEnds(ROWS);
        assertThat(filled).contains("u300");
    }

    @Test
    void aStepThatWritesOtherKeysThanTheConstructorDeclaresStops() {
        Release corrected = filling(Codec.UTF8, name -> name);
        stopWith(corrected.with(Table.of("ids", Long.class, Codec.LONG)));
        awaitReport(cluster.peers(), "the keys of ids");
        cluster.peers().forEach(peer -> deploy(peer, corrected));
        assertEnds(ROWS);
    }

    @Test
    void aMemberThatWasDownAndHasOtherStepsRecoversWithTheBuildOfTheOthers() {
        startOld();
        cluster.peers().forEach(peer -> deploy(peer, Release.of(CORRECTED)));
        runUntil(() -> cluster.leader()
                .flatMap(cluster::replica)
                .flatMap(Replica::migration)
                .filter(now -> now.rowsDone() > 0)
                .isPresent());
        PeerId leader = cluster.awaitLeader(SOON);
        PeerId down = others(leader).getFirst();
        cluster.crash(down);
        runUntil(() -> cluster.status(leader).version().application() == 2);
        deploy(down, Release.of(USERS.index("other", String.class, name -> name)));
        runUntil(() -> cluster.isHalted(down));

        deploy(down, Release.of(CORRECTED));
        runUntil(() -> cluster.replica(down).isPresent()
                && cluster.status(down).version().application() == 2);
        assertEnds(ROWS - 1, down);
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void aStoppedMigrationEndsWithFinalReplies() {
        options.replyAfterSeal(true);
        deletingADuplicateContinuesTheMigration();
    }

    @Test
    void aNewGroupWithFinalRepliesMigratesWhileItsCommandsWait() {
        prepare(3, 1);
        Release release = Release.of(UNIQUE, MigrationStep.convert(3, USERS, USERS, (_, name) -> name));
        cluster.peers().forEach(peer -> releases.put(peer, release));
        PeerId leader = cluster.options(options.version(3).replyAfterSeal(true).build())
                .start()
                .awaitLeader(SOON);
        run(300);
        assertThat(cluster.status(leader).version().application()).isEqualTo(3);
    }

    @Test
    void aNewGroupDoesNotWaitForAMemberThatIsDown() {
        prepare(3, 1);
        cluster.peers().forEach(peer -> releases.put(peer, Release.of(UNIQUE)));
        PeerId leader = cluster.options(options.version(2).build()).start().awaitLeader(SOON);
        cluster.crash(others(leader).getFirst());
        run(300);
        assertThat(cluster.status(leader).version().application()).isEqualTo(2);
    }
}
