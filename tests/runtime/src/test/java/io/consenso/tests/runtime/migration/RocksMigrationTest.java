// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.MigratingState;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class RocksMigrationTest extends MigrationContract {
    private static final Table<Long, String> TABLE = Table.of("jobs", Codec.LONG, Codec.UTF8);

    private final List<Jobs> created = new ArrayList<>();
    private int directoriesFrom = 1;
    private Function<Jobs, StateMachine> wrapper = jobs -> jobs;

    /** The application of {@link Build}. The command {@code @} sets a timer that fires every 50 ms. */
    private final class Jobs extends RocksStateMachine<String, String, Bytes, Bytes> {
        private final Build build;
        private int timersFired;

        Jobs(Build build) {
            super(Schema.of(Codec.UTF8, Codec.BYTES).withQueries(Codec.UTF8), TABLE);
            this.build = build;
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return build.migrations().stream()
                    .map(version ->
                            MigrationStep.convert(version, TABLE, TABLE, (_, job) -> build.convert(job, version)))
                    .toList();
        }

        @Override
        protected Bytes apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            if (command.equals("@")) {
                timersFired++;
                context.schedule(command, context.timeMillis() + 50, command);
            } else {
                command.lines().map(line -> line.split("=", -1)).forEach(fields -> store(tables, fields));
            }
            return Bytes.ofLong(tables.version());
        }

        private void store(Tables tables, String[] fields) {
            if (fields[1].isEmpty()) {
                tables.delete(TABLE, Long.parseLong(fields[0]));
            } else {
                tables.put(TABLE, Long.parseLong(fields[0]), build.stored(fields[1], tables.version()));
            }
        }

        @Override
        protected void versionRaised(int raised, Tables tables) {
            build.onVersion().run();
        }

        @Override
        protected Bytes answer(String query, TableView view) {
            Map<Long, String> jobs = new TreeMap<>();
            view.scan(TABLE.all()).forEach(row -> jobs.put(row.getKey(), row.getValue()));
            return Bytes.ofUtf8(view.version() + " " + jobs);
        }

        @Override
        public int directoriesFrom() {
            return directoriesFrom;
        }
    }

    @Override
    ReplicatedState machine(Build build) {
        var jobs = new Jobs(build);
        created.add(jobs);
        return wrapper.apply(jobs);
    }

    /** Offers only these features. */
    private record Wrapper(StateMachine wrapped, Map<Class<?>, Object> features) implements StateMachine {
        @Override
        public <T> Optional<T> feature(Class<T> type) {
            return Optional.ofNullable(features.get(type)).map(type::cast);
        }

        @Override
        public Bytes apply(Command command) {
            return wrapped.apply(command);
        }

        @Override
        public void versionRaised(int version) {
            wrapped.versionRaised(version);
        }

        @Override
        public Bytes query(Bytes query) {
            return wrapped.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return wrapped.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            wrapped.restore(in);
        }
    }

    @AfterEach
    void closeMachines() {
        created.forEach(Jobs::close);
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void streamsContainTheProgress() {
        directoriesFrom = 9;
        theMigrationSurvivesCrashesFailOversAndSnapshots();
        aMemberThatMissedTheEndFetchesTheNewVersion();
    }

    @Test
    void aWrapperThatHidesTheStepsHaltsBeforeTheVersionTakesEffect() {
        wrapper = jobs -> new Wrapper(jobs, Map.of(DiskState.class, jobs, EffectSource.class, jobs));
        expectedHalt = "must offer its MigratingState";
        startOld(1, 1);
        PeerId only = cluster.peer(1);
        restartAs(only, 2);
        runUntil(() -> cluster.halted().containsKey(only) || version(only) == 2);
        assertThat(version(only)).isEqualTo(1);
        assertThat(cluster.halted().get(only)).hasMessageContaining(expectedHalt);

        wrapper = jobs -> jobs;
        upgrade(2);
        runUntil(() -> version(only) == 2);

        assertJobs(2);
    }

    @Test
    void anErrorOfTheDiskDuringAStepHaltsTheLeader() {
        var error = new AtomicReference<Optional<IOException>>(Optional.empty());
        wrapper = jobs -> {
            Object disk = Proxy.newProxyInstance(
                    DiskState.class.getClassLoader(),
                    new Class<?>[] {DiskState.class},
                    (_, method, arguments) ->
                            method.getName().equals("diskError") ? error.get() : method.invoke(jobs, arguments));
            MigratingState migrating = jobs.feature(MigratingState.class).orElseThrow();
            return new Wrapper(jobs, Map.of(DiskState.class, disk, MigratingState.class, migrating));
        };
        fault = () -> error.set(Optional.of(new IOException("a bad sector")));
        startOld(1, 1);
        PeerId only = cluster.peer(1);
        faulty.add(only);
        upgrade(2);

        runUntil(() -> cluster.isHalted(only) || problem(only).isPresent());

        assertThat(problem(only)).isEmpty();
        assertThat(cluster.status(only).fault().orElseThrow()).hasMessageContaining("a bad sector");
    }

    @Test
    void timersFireBetweenTheParts() {
        rowTime = Duration.ofMillis(2);
        startOld(1, 1);
        PeerId only = upgrade(2);
        Jobs jobs = created.getLast();
        cluster.await(send(only, "@"), SOON);

        run(700);

        assertThat(version(only)).isEqualTo(1);
        assertThat(jobs.timersFired).isGreaterThan(7);
    }
}
