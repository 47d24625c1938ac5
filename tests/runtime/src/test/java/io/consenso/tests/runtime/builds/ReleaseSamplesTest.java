// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.ReleaseSamples;
import io.consenso.testkit.trial.StateMachineDriver;
import io.consenso.tests.runtime.builds.Wallets.Home;
import io.consenso.tests.runtime.builds.Wallets.Order;
import io.consenso.tests.runtime.builds.Wallets.Verb;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link ReleaseSamples}. Never edit or replace the committed samples: users have files of their format. */
@Tag("slow")
class ReleaseSamplesTest {
    private static final Path COMMITTED = Path.of("src", "test", "samples");

    @TempDir
    Path directory;

    private static ReleaseSamples samples(Path directory, Protocol protocol, Home home) {
        ReleaseSamples samples = ReleaseSamples.in(directory, protocol.engine(Protocol.ELECTION_TIMEOUT));
        return home == Home.HEAP
                ? samples
                : samples.withRows(
                        TableView.class,
                        view -> Stream.of(Wallets.EUROS, Wallets.CENTS, Wallets.COUNTS)
                                .flatMap(table -> view.scan(table.all())));
    }

    private static Path committed(Protocol protocol, Home home) {
        return COMMITTED.resolve((protocol + "-" + home).toLowerCase(Locale.ROOT));
    }

    private static ReleaseSamples committed(Home home) {
        return samples(committed(Protocol.RAFT, home), Protocol.RAFT, home);
    }

    private static void script(StateMachineDriver<Order, String, Long, String> wallets) {
        wallets.propose(Wallets.deposit("ann", 2));
        wallets.propose(new Order(Verb.LATER, "zoë+100%", 3));
        wallets.advance(Duration.ofSeconds(1));
        wallets.expireSession();
        wallets.restart();
        assertThatThrownBy(() -> wallets.propose(new Order(Verb.FAIL, "ann", 1)))
                .hasMessage("failed");
        wallets.propose(new Order(Verb.LATER, "ann", 4));
        wallets.propose(new Order(Verb.CANCEL, "ann", 0));
        wallets.propose(new Order(Verb.LATER, "bob", 5));
        wallets.query("ann");
        wallets.query("zoë+100%");
    }

    @ParameterizedTest
    @EnumSource
    void aCorrectBuildReadsTheCommittedSamples(Protocol protocol) {
        for (Home home : Home.values()) {
            ReleaseSamples samples = samples(committed(protocol, home), protocol, home);
            samples.verify(home.build(1, Change.NONE));
            samples.verify(home.build(2, Change.CENTS));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void everyRecordedReleaseIsChecked(Home home) {
        ReleaseSamples samples = samples(directory.resolve("new"), Protocol.PAXOS, home);
        samples.record("1.0", Wallets.SCHEMA, home.build(1, Change.NONE), ReleaseSamplesTest::script);
        samples.record("2.0", Wallets.schema(Change.CENTS), home.build(2, Change.CENTS), wallets -> {
            wallets.propose(new Order(Verb.TIP, "ann", 5));
            wallets.query("ann");
        });
        samples.verify(home.build(3, Change.CENTS));
        assertThatThrownBy(() -> samples.verify(home.build(1, Change.NONE)))
                .hasMessageContaining("2.0.sample has version 2, but this build declares only 1");
        assertThatThrownBy(() -> samples.verify(home.build(2, Change.NONE)))
                .hasMessageContainingAll("2.0.sample, its log", "unknown type TIP");
    }

    @ParameterizedTest
    @EnumSource
    void aRenamedCommandFails(Home home) {
        assertThatThrownBy(() -> committed(home).verify(home.build(1, Change.RENAMED_COMMAND)))
                .hasMessageContainingAll(
                        "1.0.sample, its log",
                        "\"DEPOSIT ann 2\"",
                        "replies 1",
                        "emits \"ann got 2\"",
                        "cannot be decoded");
    }

    @Test
    void aBuildInRocksDbReadsTheSampleOfOneInTheHeap() {
        samples(committed(Protocol.RAFT, Home.HEAP), Protocol.RAFT, Home.ROCKSDB)
                .verify(Home.ROCKSDB.build(2, Change.MOVED_TO_DISK));
    }

    @Test
    void aMigrationPassesUnlessItsStepThrows() {
        committed(Home.ROCKSDB).verify(Home.ROCKSDB.build(2, Change.MIGRATION));
        assertThatThrownBy(() -> committed(Home.ROCKSDB).verify(Home.ROCKSDB.build(2, Change.STUCK_MIGRATION)))
                .hasMessageContainingAll("does not reach version 2", "no rate");
    }

    @Test
    void aLaterTimerFails() {
        assertThatThrownBy(() -> committed(Home.HEAP).verify(Home.HEAP.build(1, Change.LATER_TIMER)))
                .hasMessageContainingAll("for 1767225600700", "for 1767225600701");
    }

    @Test
    void otherRowsFail() {
        assertThatThrownBy(() -> committed(Home.ROCKSDB).verify(Home.ROCKSDB.build(1, Change.NULLABLE_FIELD)))
                .hasMessageContainingAll("the rows differ", "{amount:2}", "{amount:2,note:null}");
    }

    @Test
    void anotherWriteOfTheLastTimerFails() {
        ReleaseSamples samples = samples(directory, Protocol.RAFT, Home.ROCKSDB);
        samples.record(
                "1.0",
                Wallets.SCHEMA,
                Home.ROCKSDB.build(1, Change.NONE),
                wallets -> wallets.propose(new Order(Verb.LATER, "ann", 4)));
        assertThatThrownBy(() -> samples.verify(Home.ROCKSDB.build(1, Change.TIMER_WRITES_MORE)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("the log after its snapshot", "DEPOSIT ann 4", "was acknowledged with");
    }

    @Test
    void aQueryThatThrowsFailsWithBothAnswers() {
        assertThatThrownBy(() -> committed(Home.HEAP)
                        .withChangedQueries(Wallets.SCHEMA, _ -> true)
                        .verify(Home.HEAP.build(1, Change.FAILING_QUERY)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("1.0.sample", "the query \"ann\"", "replies 200", "no index");
    }

    @Test
    void theEffectsOfARiseAreRecordedAndChecked() {
        ReleaseSamples samples = samples(directory, Protocol.RAFT, Home.HEAP);
        samples.record("1.0", Wallets.SCHEMA, Home.HEAP.build(1, Change.NONE), ReleaseSamplesTest::script);
        samples.verify(Home.HEAP.build(2, Change.BONUS));
        samples.record("2.0", Wallets.SCHEMA, Home.HEAP.build(2, Change.BONUS), wallets -> {
            wallets.propose(Wallets.deposit("ann", 1));
        });
        assertThatThrownBy(() -> samples.verify(Home.HEAP.build(2, Change.CENTS)))
                .hasMessageContaining("2.0.sample, its log");
    }

    @Test
    void aRowThatCannotBeDecodedAfterTheConversionFails() {
        assertThatThrownBy(() -> committed(Home.ROCKSDB).verify(Home.ROCKSDB.build(2, Change.UNREADABLE_CENTS)))
                .hasMessageContaining("this build at version 2 cannot decode a row");
    }

    @Test
    void aTableThatIsNotReadFails() {
        assertThatThrownBy(() -> committed(Home.ROCKSDB)
                        .withRows(TableView.class, view -> view.scan(Wallets.EUROS.all()))
                        .verify(Home.ROCKSDB.build(1, Change.NONE)))
                .hasMessageContaining("reads only 2 of the 3 rows in the tables {counts=1, euros=2}");
    }

    @ParameterizedTest
    @EnumSource
    void anotherAnswerAfterTheVersionRisesFailsUnlessItIsIntended(Home home) {
        ApplicationBuild<?> build = home.build(2, Change.NO_CONVERSION);
        assertThatThrownBy(() -> committed(home)
                        .withChangedQueries(Wallets.SCHEMA, wallet -> !wallet.equals("ann"))
                        .verify(build))
                .hasMessageContainingAll("the query \"ann\" has another answer", "replies 200", "at version 2");
        committed(home).withChangedQueries(Wallets.SCHEMA, _ -> true).verify(build);
    }

    @Test
    void aSnapshotThatIsNotRestoredWholeFails() {
        assertThatThrownBy(() -> committed(Home.HEAP).verify(Home.HEAP.build(1, Change.NEW_SNAPSHOT)))
                .hasMessageContainingAll("its snapshot", "unknown format");
        assertThatThrownBy(() -> committed(Home.HEAP).verify(Home.HEAP.build(1, Change.FORGETFUL_RESTORE)))
                .hasMessageContainingAll("the log after its snapshot", "replies 3", "replies 1");
    }

    @Test
    void nothingPassesWithoutASample() throws IOException {
        Files.writeString(directory.resolve(".DS_Store"), "stray");
        for (Path empty : List.of(directory, directory.resolve("missing"))) {
            assertThatThrownBy(() -> verify(empty))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("there is no file *.sample");
        }
    }

    @Test
    void aSampleIsNeverReplaced() throws IOException {
        Path file = Files.writeString(directory.resolve("1.0-rc.sample"), sample());
        for (String release : List.of("1.0-rc", "1.0-RC")) {
            assertThatThrownBy(() -> record(release, Change.NONE, ReleaseSamplesTest::script))
                    .hasMessageContaining("a sample is never replaced");
        }
        assertThat(Files.readString(file)).isEqualTo(sample());
    }

    @Test
    void aUselessSampleIsNotWritten() {
        assertThatThrownBy(() -> record("1.0", Change.NONE, wallets -> wallets.query("ann")))
                .hasMessageContaining("at least one command");
        assertThatThrownBy(
                        () -> record("1.0", Change.NEW_SNAPSHOT, wallets -> wallets.propose(Wallets.deposit("ann", 1))))
                .hasMessageContaining("the new sample, its snapshot");
        assertThatThrownBy(() -> record("../1.0", Change.NONE, ReleaseSamplesTest::script))
                .hasMessageContaining("the name of a release");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void survivesOtherLineEndingsAndStrayFiles() throws IOException {
        Files.writeString(directory.resolve("1.0.sample"), "\uFEFF" + sample().replace("\n", " \r\n") + "\r\n");
        Files.writeString(directory.resolve("1.1.sample"), sample().strip());
        for (String stray : List.of(".DS_Store", "._1.0.sample", "1.0.sample.orig", "Thumbs.db", "README.md")) {
            Files.write(directory.resolve(stray), new byte[] {0, -1});
        }
        verify(directory);
    }

    @Test
    void aFileThatIsNoIntactSampleFails() throws IOException {
        Map<String, String> problems = Map.of(
                "",
                "does not begin with",
                sample().substring(0, sample().length() / 2),
                "changed or cut off",
                sample().replace("ann%20got%202", "ann%20got%203"),
                "changed or cut off",
                sample().replace("consenso-sample 1", "consenso-sample 2"),
                "reads only format 1");
        for (Map.Entry<String, String> problem : problems.entrySet()) {
            Files.writeString(directory.resolve("1.0.sample"), problem.getKey());
            assertThatThrownBy(() -> verify(directory))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("1.0.sample cannot be read", problem.getValue());
        }
    }

    @Test
    void anotherEngineFails() {
        assertThatThrownBy(() -> verify(committed(Protocol.PAXOS, Home.HEAP))).hasMessageContaining("needs the engine");
    }

    private void record(
            String release, Change change, Consumer<StateMachineDriver<Order, String, Long, String>> script) {
        samples(directory, Protocol.RAFT, Home.HEAP)
                .record(release, Wallets.SCHEMA, Home.HEAP.build(1, change), script);
    }

    private static void verify(Path directory) {
        samples(directory, Protocol.RAFT, Home.HEAP).verify(Home.HEAP.build(1, Change.NONE));
    }

    private static String sample() throws IOException {
        return Files.readString(committed(Protocol.RAFT, Home.HEAP).resolve("1.0.sample"));
    }
}
