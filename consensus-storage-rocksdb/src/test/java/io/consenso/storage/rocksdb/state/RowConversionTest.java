// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Codec;
import io.consenso.MigratingState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("process") // waits for the disk
class RowConversionTest {
    // Version 1 stores the key and whole euros as text, version 2 dimes, and version 3 cents.
    private static final Table<String, Long> DIMES = A.convertedIn(
            2,
            Codec.LONG,
            (key, text) -> 10 * Long.parseLong(text.substring(key.length())),
            (key, dimes) -> key + (dimes / 10));
    private static final Table<String, Long> CENTS =
            DIMES.convertedIn(3, Codec.LONG, (_, dimes) -> dimes * 10, (_, cents) -> cents / 10);
    private static final TableIndex<Long, String, String> OLD_INDEX =
            A.index("i", Long.class, text -> Long.parseLong(text.substring(1))).unique();
    private static final TableIndex<Long, String, Long> BY_EUROS =
            CENTS.index("i", Long.class, cents -> cents / 100).unique();

    private Builds builds;

    @BeforeEach
    void begin(@TempDir Path directory) {
        builds = new Builds(directory);
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private static ScriptedMachine released() {
        return Builds.machine(List.of(A), List.of(OLD_INDEX));
    }

    private static ScriptedMachine newest() {
        return Builds.machine(List.of(CENTS), List.of(BY_EUROS));
    }

    private static void migrate(ScriptedMachine machine, int to) {
        MigratingState.Part part;
        do {
            part = machine.migrating().planPart(to, 1);
            machine.migrating().applyPart(to, part.changes());
        } while (part.rowsLeft() > 0);
        machine.versionRaised(to);
    }

    private static String rows(ScriptedMachine machine, Range<?, ?> range) {
        return Builds.read(machine, view -> view.scan(range).toList().toString());
    }

    @Test
    void writesTheOldBytesSoThatTheOldBuildCanReturn() throws IOException {
        ScriptedMachine old = builds.open(released());
        old.run(tables -> tables.put(A, "a", "a7"));
        ScriptedMachine next = builds.restart(old, newest());
        old.run(tables -> tables.put(A, "b", "b3"));
        next.run(tables -> tables.put(CENTS, "b", 300L));

        assertThat(next.canonical()).isEqualTo(old.canonical());
        assertThat(rows(builds.restart(next, released()), OLD_INDEX.all())).isEqualTo("[b=b3, a=a7]");
    }

    @Test
    void theSameCodeWorksInEveryVersionAfterARestartAndOnANewDisk() throws IOException {
        ScriptedMachine machine = builds.open(newest());
        machine.run(tables -> Map.of("a", 700L, "b", 300L).forEach((key, cents) -> tables.put(CENTS, key, cents)));
        for (int version = 1; version <= 3; version++) {
            if (version > 1) {
                migrate(machine, version);
            }
            machine = builds.stream(builds.restart(machine, newest()), newest());
            machine.run(tables -> {
                tables.put(CENTS, "c", 900L);
                assertThat(tables.get(CENTS, "a")).contains(700L);
                assertThat(tables.get(BY_EUROS, 9L)).contains(900L);
                assertThatThrownBy(() -> tables.put(CENTS, "d", 300L)).hasMessageContaining("DUPLICATE_KEY");
                String token = tables.page(BY_EUROS.all(), 1, null).next().orElseThrow();
                assertThat(tables.page(BY_EUROS.all(), 9, token).values()).containsExactly(700L, 900L);
                tables.deleteRange(BY_EUROS.all().above(7L));
            });
            assertThat(rows(machine, CENTS.all())).isEqualTo("[a=700, b=300]");
            assertThat(rows(machine, BY_EUROS.all())).isEqualTo("[b=300, a=700]");
        }
    }

    @Test
    void rejectsAValueUntilTheStoredTypeCanHoldIt() throws IOException {
        ScriptedMachine machine = builds.open(newest());
        assertThatThrownBy(() -> machine.run(tables -> tables.put(CENTS, "a", 110L)))
                .hasMessageContainingAll("TOO_EARLY", "before version 2");
        migrate(machine, 2);
        machine.run(tables -> tables.put(CENTS, "a", 110L));
        assertThatThrownBy(() -> machine.run(tables -> tables.put(CENTS, "b", 211L)))
                .hasMessageContainingAll("TOO_EARLY", "before version 3");
        migrate(machine, 3);
        machine.run(tables -> tables.put(CENTS, "b", 211L));

        assertThat(rows(machine, CENTS.all())).isEqualTo("[a=110, b=211]");
    }

    @Test
    void loadersStepsAndCallbacksUseTheNewestType() throws IOException {
        Table<String, Long> copy = Table.of("copy", Codec.UTF8, Codec.LONG);
        TableIndex<Long, String, Long> large = BY_EUROS.onlyIf(cents -> cents > 200);
        ScriptedMachine machine = builds.open(new ScriptedMachine(List.of(CENTS, copy), List.of(large)) {
            @Override
            protected List<MigrationStep> migrationSteps() {
                return List.of(
                        MigrationStep.index(2, large),
                        MigrationStep.fill(2, CENTS, copy, (key, cents) -> Map.of(key, cents)));
            }

            @Override
            protected void readSnapshot(InputStream in, TableLoader tables) {
                tables.put(CENTS, "a", 700L);
                tables.put(CENTS, "b", 100L);
            }

            @Override
            protected void versionRaised(int raised, Tables tables) {
                tables.put(CENTS, "a", tables.get(CENTS, "a").orElseThrow() + 10);
            }
        });
        machine.restore(InputStream.nullInputStream());
        assertThat(machine.rows()).isEqualTo("a=a7 b=b1");
        assertThatThrownBy(() -> rows(machine, large.all())).hasMessageContaining("NO_INDEX");
        migrate(machine, 2);
        assertThat(rows(machine, large.all())).isEqualTo("[a=710]");
        migrate(machine, 3);

        assertThat(rows(machine, large.all())).isEqualTo("[a=720]");
        assertThat(rows(machine, copy.all())).isEqualTo("[a=700, b=100]");
    }

    @Test
    void warnsOnceIfAPutLosesWhatOnlyTheOldTypeHolds() throws IOException {
        Table<String, String> names = Table.of("full-names", Codec.UTF8, Codec.UTF8);
        Table<String, String> initials =
                names.convertedIn(2, Codec.UTF8, (_, name) -> name.substring(0, 1), (_, initial) -> initial);
        ScriptedMachine machine = builds.open(new ScriptedMachine(initials));
        machine.run(tables ->
                Map.of("a", "Ada", "b", "Bob", "c", "C", "d", "").forEach((key, name) -> tables.put(names, key, name)));
        var logger = (Logger) LoggerFactory.getLogger(RocksStateMachine.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            machine.run(tables -> List.of("c", "d", "e").forEach(key -> tables.put(initials, key, "X")));
            assertThat(log.list).noneMatch(event -> event.getFormattedMessage().contains("full-names"));
            machine.run(tables -> List.of("a", "b").forEach(key -> tables.put(initials, key, "X")));
            assertThat(log.list)
                    .filteredOn(event -> event.getFormattedMessage().contains("full-names"))
                    .hasSize(1);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(before);
        }
    }

    @Test
    void refusesDeclarationsThatWouldMisreadRows() throws IOException {
        ScriptedMachine machine = builds.open(new ScriptedMachine(DIMES));
        migrate(machine, 2);

        assertThatThrownBy(() -> rows(machine, CENTS.all())).hasMessageContaining("its conversion for version 3");
        assertThatThrownBy(() -> machine.run(tables -> tables.put(A, "a", "a1")))
                .hasMessageContaining("no longer stores");
        assertThatThrownBy(() -> builds.open(Builds.machine(List.of(CENTS), List.of(OLD_INDEX))))
                .hasMessageContaining("no longer stores");
        assertThatThrownBy(() -> CENTS.convertedIn(3, Codec.LONG, (_, old) -> old, (_, value) -> value))
                .hasMessageContaining("a version above 3");
    }
}
