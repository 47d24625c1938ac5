// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.ViewableState;
import io.consenso.WaitingTimer;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.ReservedRows.Family;
import io.consenso.internal.disk.RowOffers;
import io.consenso.internal.metrics.Metric;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.IndexType;

/** Tests timers and events in the database of a state in RocksDB. */
@Tag("process")
class DiskEffectsTest extends RemindersTest {
    /** Two of these commands exceed the heap. */
    private static String planLarge(String prefix) {
        return "plan " + prefix + " 17 3600000 1000000";
    }

    /** Changes the features of a state on disk. */
    private static final class Wrapper implements StateMachine {
        private final Reminders.OnDisk inner = new Reminders.OnDisk(1);
        private final BiFunction<Class<?>, Object, Object> change;

        Wrapper(BiFunction<Class<?>, Object, Object> change) {
            this.change = change;
        }

        /** Returns a state that offers three features, each as an object of its own. */
        static Wrapper earlier() {
            List<Class<?>> known = List.of(DiskState.class, ViewableState.class, EffectSource.class);
            return new Wrapper((type, feature) -> known.contains(type)
                    ? proxy(type, (_, method, arguments) -> method.invoke(feature, arguments))
                    : null);
        }

        private static <T> T proxy(Class<T> type, InvocationHandler calls) {
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
        }

        static Wrapper hiding(Class<?> hidden) {
            return new Wrapper((type, feature) -> type == hidden ? null : feature);
        }

        /** Returns a state whose database is in a subdirectory. */
        static Wrapper nesting() {
            return new Wrapper((type, feature) -> type != DiskState.class
                    ? feature
                    : proxy(type, (_, method, arguments) -> {
                        if (method.getName().matches("open|capture")) {
                            arguments[0] =
                                    Files.createDirectories((Path) arguments[0]).resolve("inner");
                        }
                        return method.invoke(feature, arguments);
                    }));
        }

        /** Returns a state that silently skips the writes to a family. */
        static Wrapper losing(Family family) {
            return new Wrapper((type, feature) -> type != DiskState.class
                    ? feature
                    : proxy(type, (_, method, arguments) -> {
                        if (!method.getName().equals("open")) {
                            return method.invoke(feature, arguments);
                        }
                        Path live = (Path) arguments[0];
                        ReservedRows rows = RowOffers.during(live, () -> ((DiskState) feature).open(live))
                                .orElseThrow();
                        RowOffers.offer(live, without(family, rows));
                        return null;
                    }));
        }

        private static ReservedRows without(Family family, ReservedRows rows) {
            return proxy(
                    ReservedRows.class,
                    (_, method, arguments) -> method.getName().matches("put|append") && arguments[0] == family
                            ? null
                            : method.invoke(rows, arguments));
        }

        @Override
        public <T> Optional<T> feature(Class<T> type) {
            return inner.feature(type).map(found -> change.apply(type, found)).map(type::cast);
        }

        @Override
        public Bytes apply(Command command) {
            return inner.apply(command);
        }

        @Override
        public Bytes query(Bytes query) {
            return inner.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return inner.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            inner.restore(in);
        }
    }

    /** Changes the format that it is given into one that works only with a prefix. */
    private static final class HashIndexed extends RocksStateMachine<String, Bytes, String, String> {
        HashIndexed() {
            super(Reminders.SCHEMA, Table.of("users", Codec.LONG, Codec.UTF8));
        }

        @Override
        protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
            var format = (BlockBasedTableConfig) options.tableFormatConfig();
            options.useFixedLengthPrefixExtractor(Long.BYTES)
                    .setTableFormatConfig(format.setPartitionFilters(false).setIndexType(IndexType.kHashSearch));
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            context.schedule(command, Long.MAX_VALUE, command);
            return "";
        }
    }

    @Test
    @Tag("long")
    void timersExceedTheLimitOfTheHeap() {
        PeerId only = start(1);
        execute(only, planLarge("a"));
        execute(only, planLarge("b"));

        assertThatThrownBy(() -> execute(only, "plan c 68 1 1000000")).hasMessageContaining("a command can set");
        assertThat(metric(only, Metric.TIMERS)).isEqualTo(34);
    }

    @Test
    void timersThatAreOnlyOnDiskFireUnlessTheyAreCancelled() {
        PeerId only = start(1);
        execute(only, "plan t 50 10000 10000");
        execute(only, "cancel t49");

        run(20_000);

        assertThat(subscribe(only, EventPosition.FIRST).texts).isEqualTo(numbers(0, 49));
    }

    @Test
    void timersAndEventsSurviveARestartAndReachAMemberThatWasAway() {
        PeerId leader = start(3);
        PeerId away = others(leader).getFirst();
        execute(leader, "plan replaced 5 20000 0");
        Recorder waiting = subscribe(away, EventPosition.FIRST);
        simulation.network().isolate(away);
        emit(leader, 5_000, 5_200);
        IntStream.range(0, 5)
                .forEach(i -> assertThat(execute(leader, "cancel replaced" + i)).isEqualTo("true"));
        execute(leader, "plan t 1500 60000 200");
        execute(leader, "lease last 90000");
        assertThatThrownBy(() -> execute(leader, "fail cancel t7")).hasMessage("true");
        assertThatThrownBy(() -> execute(leader, "fail plan t 9 1 0")).isInstanceOf(ConsensusException.Rejected.class);
        run(100);
        others(away).forEach(this::checkpoint);
        simulation.network().heal();
        run(3_000);
        assertThat(waiting.texts).isEqualTo(numbers(5_000, 5_200));

        restartAll();
        execute(leader, "plan u 1 59000 0");
        assertThat(timers(away, "t"))
                .map(WaitingTimer::name)
                .isEqualTo(numbers(0, 1500).stream().map(i -> "t" + i).sorted().toList());
        assertThat(Set.copyOf(check())).hasSize(1);
        run(100_000);

        List<String> all = Stream.of(numbers(5_000, 5_200), numbers(0, 1500), List.of("0", "last"))
                .flatMap(List::stream)
                .toList();
        assertThat(subscribe(away, EventPosition.FIRST).texts).isEqualTo(all);
        assertThat(subscribe(REMOTE, EventPosition.FIRST).texts).isEqualTo(all);
        assertThat(timers(away, "")).isEmpty();
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void bothStayInTheHeapWhileSnapshotsAreStreams() {
        machines = _ -> new Reminders.OnDisk(2);
        PeerId only = start(1);
        execute(only, "plan t 3 60000 0");
        checkpoint(only);
        restartAll();
        assertThat(timers(only, "")).hasSize(3);

        options.version(2);
        restartAll();
        emit(only, 0, 100);

        assertThat(timers(only, "")).hasSize(3);
        assertThat(subscribe(only, EventPosition.FIRST).texts).isEqualTo(numbers(0, 100));
    }

    @Test
    void aBuildThatWouldLoseThemIsRefused() {
        for (String command : List.of("plan t 1 3600000 0", "many 0 100 100")) {
            machines = _ -> new Reminders.OnDisk(1);
            PeerId only = start(1);
            execute(only, command);
            checkpoint(only);
            for (StateMachine build :
                    List.of(new Reminders.OnDisk(2), Wrapper.nesting(), Wrapper.hiding(EffectSource.class))) {
                machines = _ -> build;
                node(only).kill();
                cluster.restart(only);
                run(100);
                assertThat(cluster.halted().get(only)).hasStackTraceContaining("has timers or events on disk");
            }
        }
    }

    @Test
    void aWrapperThatKnowsOnlyTheFeaturesOfAnEarlierReleaseJoinsMembersWithoutIt() {
        machines = peer -> peer.equals(cluster.peer(1)) ? Wrapper.earlier() : new Reminders.OnDisk(1);
        start(3);
        PeerId wrapped = cluster.peer(1);
        node(wrapped).kill();
        execute(cluster.peer(2), "plan t 3 60000 0");
        emit(cluster.peer(2), 100, 200);
        others(wrapped).forEach(this::checkpoint);
        cluster.restart(wrapped);
        run(3_000);
        assertThat(cluster.halted()).isEmpty();

        machines = _ -> Wrapper.earlier();
        restartAll();
        run(60_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(subscribe(wrapped, EventPosition.FIRST).texts)
                .isEqualTo(Stream.concat(numbers(100, 200).stream(), numbers(0, 3).stream())
                        .toList());
    }

    @Test
    void aWrapperWithItsOwnLayoutKeepsTheHeapAndHasTheSameDigest() {
        machines = peer -> peer.equals(cluster.peer(1)) ? Wrapper.nesting() : new Reminders.OnDisk(1);
        PeerId leader = start(2);
        execute(leader, "plan t 20 3600000 0");
        execute(leader, "lease l 3600000");
        emit(leader, 0, 100);

        assertThat(Set.copyOf(check())).hasSize(1);
        assertThat(subscribe(cluster.peer(1), EventPosition.FIRST).failure).isInstanceOf(EventsLostException.class);
    }

    @Test
    void theOptionsOfATableDoNotReachTheirRows() {
        machines = _ -> new HashIndexed();
        PeerId only = start(1);

        execute(only, "later");
        checkpoint(only);
        restartAll();

        assertThat(timers(only, "")).hasSize(1);
    }

    @Test
    void aCheckFindsRowsThatAreMissing() {
        options.haltOnDivergence(false);
        machines = peer -> {
            int number = cluster.peers().indexOf(peer);
            return number < 3 ? Wrapper.losing(List.of(Family.values()).get(number)) : new Reminders.OnDisk(1);
        };
        PeerId leader = start(4);
        execute(leader, "plan t 20 3600000 0");
        emit(leader, 0, 100);

        assertThat(Set.copyOf(check())).hasSize(4);
    }

    @Test
    void dropsTheEventsThatExceedTheRetentionInBytes() {
        options.feedRetentionBytes(20_000);
        PeerId only = start(1);
        emit(only, 0, 1_000);
        checkpoint(only);
        restartAll();
        emit(only, 1_000, 1_100);
        run(1_000);

        List<String> rest =
                subscribe(only, subscribe(only, EventPosition.FIRST).lost().oldest()).texts;

        assertThat(rest).hasSizeBetween(200, 260).isEqualTo(numbers(1_100 - rest.size(), 1_100));
        assertThat(metric(only, Metric.FEED_BYTES)).isBetween(20_000.0, 28_000.0);
    }

    @Test
    void dropsTheEventsThatExceedTheRetentionInTime() {
        options.feedRetention(Duration.ofSeconds(100));
        PeerId only = start(1);
        emit(only, 0, 100);
        run(60_000);
        emit(only, 100, 200);
        checkpoint(only);
        restartAll();
        assertThat(subscribe(only, EventPosition.FIRST).texts).hasSize(200);
        assertThat(metric(only, Metric.FEED_OLDEST_SECONDS)).isBetween(60.0, 70.0);

        run(50_000);
        execute(only, "nothing");
        Recorder rest =
                subscribe(only, subscribe(only, EventPosition.FIRST).lost().oldest());
        assertThat(rest.texts).hasSizeBetween(100, 110).isEqualTo(numbers(200 - rest.texts.size(), 200));

        run(60_000);
        execute(only, "nothing");
        run(100);
        assertThat(metric(only, Metric.FEED_BYTES)).isZero();
        execute(only, "emit next");
        run(100);
        assertThat(rest.texts).endsWith("199", "next");
    }

    @Test
    void aWaitingSubscriberGetsAnEntryThatExceedsTheRetention() {
        options.feedRetentionBytes(5_000);
        PeerId only = start(1);
        Recorder waiting = subscribe(only, EventPosition.FIRST, 1);

        execute(only, "many 0 200 1000");
        emit(only, 200, 220);
        node(only).run(() -> waiting.subscription.request(Long.MAX_VALUE));
        run(301_000);
        execute(only, "nothing");

        assertThat(waiting.texts).isEqualTo(numbers(0, 220));
        assertThat(metric(only, Metric.FEED_BYTES)).isLessThan(20_000);
    }

    @Test
    void aBackupHasBoth() {
        PeerId only = start(1);
        emit(only, 100, 300);
        execute(only, "plan t 3 30000 0");
        EventPosition handled = subscribe(only, EventPosition.FIRST, 15).next;

        PeerId restored = restore(backup(), 2);
        run(40_000);

        assertThat(subscribe(restored, handled).texts)
                .isEqualTo(Stream.concat(numbers(115, 300).stream(), numbers(0, 3).stream())
                        .toList());
    }
}
