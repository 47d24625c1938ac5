// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.StateMachineDriver;
import io.consenso.tests.runtime.builds.Wallets.Home;
import io.consenso.tests.runtime.builds.Wallets.Order;
import io.consenso.tests.runtime.builds.Wallets.Verb;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link StateMachineDriver}. */
class StateMachineDriverTest {
    private static final Duration DELAY = Duration.ofMillis(Wallets.DELAY_MILLIS);
    private static final Schema<String, Bytes, String, String> TEXT =
            Schema.of(Codec.UTF8, Codec.UTF8).withEvents(Codec.UTF8);

    private static StateMachineDriver<Order, String, Long, String> start(Home home) {
        return StateMachineDriver.start(Raft.engine(), Wallets.SCHEMA, home.build(1, Change.NONE));
    }

    @ParameterizedTest
    @EnumSource
    void aTimerFiresAtItsTimeAlsoAfterARestart(Home home) {
        try (var wallets = start(home)) {
            assertThat(wallets.propose(Wallets.deposit("ann", 2))).isEqualTo(1);
            wallets.propose(new Order(Verb.LATER, "ann", 3));
            wallets.propose(new Order(Verb.LATER, "bob", 4));
            assertThat(wallets.propose(new Order(Verb.CANCEL, "bob", 0))).isEqualTo(1);
            wallets.advance(DELAY.minusMillis(1));
            wallets.restart();
            assertThat(wallets.query("ann")).isEqualTo(200);
            wallets.advance(Duration.ofMillis(1));
            assertThat(wallets.query("ann")).isEqualTo(500);
            assertThat(wallets.propose(Wallets.deposit("bob", 1))).isEqualTo(3);
            assertThat(wallets.events()).containsExactly("ann got 2", "ann got 3", "bob got 1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRejectedCommandLeavesNothing(Home home) {
        try (var wallets = start(home)) {
            assertThatThrownBy(() -> wallets.propose(new Order(Verb.FAIL, "ann", 2)))
                    .isInstanceOf(ConsensusException.Rejected.class)
                    .hasMessage("failed");
            wallets.advance(Duration.ofDays(1));
            assertThat(wallets.query("ann")).isZero();
            assertThat(wallets.events()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void anUpgradeReplaysTheLogAndRaisesTheVersion(Home home) {
        try (var first = start(home)) {
            first.propose(Wallets.deposit("ann", 1));
            first.restart();
            first.propose(Wallets.deposit("ann", 2));
            first.propose(new Order(Verb.LATER, "ann", 4));
            var second = first.upgrade(Wallets.schema(Change.CENTS), home.build(2, Change.CENTS));
            second.propose(new Order(Verb.TIP, "ann", 5));
            second.advance(DELAY);
            second.restart();
            assertThat(second.query("ann")).isEqualTo(705);
            assertThat(second.events()).containsExactly("ann got 1", "ann got 2", "ann got 5", "ann got 4");
            assertThatThrownBy(() -> second.upgrade(Wallets.SCHEMA, home.build(1, Change.NONE)))
                    .hasMessageContaining("below version 2");
        }
    }

    @ParameterizedTest
    @EnumSource
    void theRiseOfAVersionHasItsEffectsOnceAndItsDueTimerFires(Home home) {
        try (var wallets = start(home)) {
            wallets.propose(Wallets.deposit("ann", 1));
            wallets.propose(new Order(Verb.LATER, "w0", 4));
            wallets.upgrade(Wallets.SCHEMA, home.build(2, Change.BONUS));
            List<String> events = List.of("ann got 1", "converted 1", "cancelled w0", "lucky got 1");
            assertThat(wallets.events()).isEqualTo(events);
            wallets.restart();
            wallets.advance(DELAY);
            assertThat(wallets.events()).isEqualTo(events);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theOldBuildReturnsAfterANewCommandWasRejected(Home home) {
        try (var held =
                StateMachineDriver.start(Raft.engine(), Wallets.schema(Change.CENTS), home.build(1, Change.CENTS))) {
            held.propose(Wallets.deposit("ann", 1));
            assertThatThrownBy(() -> held.propose(new Order(Verb.TIP, "ann", 5)))
                    .hasMessage("tips need version 2");
            var old = held.upgrade(Wallets.SCHEMA, home.build(1, Change.NONE));
            assertThat(old.query("ann")).isEqualTo(100);
        }
    }

    @Test
    void eachPartOfAMigrationHasItsEffects() {
        try (var probe = StateMachineDriver.start(Raft.engine(), TEXT, ApplicationBuild.of(2, MigratingProbe::new))) {
            probe.upgrade(TEXT, ApplicationBuild.of(2, MigratingProbe::new));
            assertThat(probe.events())
                    .hasSize(MigratingProbe.PARTS + 1)
                    .startsWith("part 0")
                    .containsOnlyOnce(Long.toString(probe.timeMillis()));
        }
    }

    @Test
    void aQueryThrowsTheExceptionOfTheStateMachine() {
        try (var wallets =
                StateMachineDriver.start(Raft.engine(), Wallets.SCHEMA, Home.HEAP.build(1, Change.FAILING_QUERY))) {
            assertThatThrownBy(() -> wallets.query("ann"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("no index");
        }
    }

    @Test
    void anUpgradeWithOtherOutcomesFails() {
        try (var wallets = start(Home.ROCKSDB)) {
            wallets.propose(Wallets.deposit("ann", 7));
            assertThatThrownBy(() -> wallets.upgrade(Wallets.SCHEMA, Home.ROCKSDB.build(1, Change.NULLABLE_FIELD)))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("\"DEPOSIT ann 7\"", "{amount:7}", "{amount:7,note:null}");
        }
    }

    @Test
    void aConversionThatThrowsFails() {
        try (var wallets = start(Home.HEAP)) {
            assertThatThrownBy(() -> wallets.upgrade(Wallets.SCHEMA, Home.HEAP.build(2, Change.LARGE_CONVERSION)))
                    .hasMessageContainingAll("versionRaised(2)", "too many wallets");
        }
    }

    @Test
    void readsAViewOrTheStateMachine() {
        try (var rocks = start(Home.ROCKSDB);
                var heap = start(Home.HEAP)) {
            rocks.propose(Wallets.deposit("ann", 7));
            heap.propose(Wallets.deposit("ann", 8));
            Optional<Long> euros = rocks.read(TableView.class, view -> view.get(Wallets.EUROS, "ann"));
            Long cents = heap.read(Wallets.InHeap.class, state -> state.answer("ann"));
            assertThat(euros).contains(7L);
            assertThat(cents).isEqualTo(800);
            assertThatThrownBy(() -> heap.read(TableView.class, TableView::version))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void timersThatSetEachOtherFireAtExactTimes(Protocol protocol) {
        try (var probe = StateMachineDriver.start(protocol.engine(Protocol.ELECTION_TIMEOUT), TEXT, Probe::new)) {
            long start = probe.timeMillis();
            probe.propose("daily");
            probe.advance(Duration.ofHours(60));
            assertThat(probe.events())
                    .map(Long::valueOf)
                    .containsExactly(start, start + Probe.DAY_MILLIS, start + 2 * Probe.DAY_MILLIS);
            assertThat(probe.timeMillis())
                    .isEqualTo(start + Duration.ofHours(60).toMillis());
            assertThatThrownBy(() -> probe.advance(Duration.ofMillis(-1))).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSessionLastsUntilItIsExpired(Protocol protocol) {
        try (var probe = StateMachineDriver.start(protocol.engine(Protocol.ELECTION_TIMEOUT), TEXT, Probe::new)) {
            assertThatThrownBy(probe::expireSession).hasMessageContaining("there is no session");
            String session = probe.propose("session");
            probe.advance(Duration.ofDays(400));
            assertThat(probe.propose("session")).isEqualTo(session);
            probe.restart();
            probe.expireSession();
            assertThat(probe.events()).containsExactly("expired " + session);
            assertThat(probe.propose("session")).isNotEqualTo(session);
        }
    }

    @Test
    void theSameCallsGiveTheSameRandomNumbers() {
        try (var one = StateMachineDriver.start(Raft.engine(), TEXT, Probe::new);
                var other = StateMachineDriver.start(Raft.engine(), TEXT, Probe::new)) {
            String first = one.propose("random");
            assertThat(other.propose("random")).isEqualTo(first);
            assertThat(other.propose("random")).isNotEqualTo(first);
        }
    }

    @Test
    void anErrorNamesItsCommand() {
        try (var probe = StateMachineDriver.start(Raft.engine(), TEXT, Probe::new)) {
            assertThatThrownBy(() -> probe.propose("nonsense"))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("halts", "applies \"nonsense\"", "no such command");
        }
    }

    @Test
    @Tag("long")
    void timersWithoutEndFail() {
        try (var probe = StateMachineDriver.start(Raft.engine(), TEXT, Probe::new)) {
            assertThatThrownBy(() -> probe.propose("at once"))
                    .hasMessageContaining("timers set each other without end");
        }
    }

    @Test
    void aClosedDriverRefusesCalls() {
        var wallets = start(Home.HEAP);
        wallets.close();
        wallets.close();
        assertThatThrownBy(() -> wallets.query("ann")).hasMessage("the driver is closed");
    }

    /** Each part of its migration emits an event. The first one also sets a timer that is due. */
    private static final class MigratingProbe extends Probe implements MigratingState {
        static final int PARTS = 30;

        private int parts;

        @Override
        public Set<Integer> migrationVersions() {
            return Set.of(2);
        }

        @Override
        public Part planPart(int version, int rowsMax) {
            return new Part(Bytes.EMPTY, 1, PARTS - parts - 1L);
        }

        @Override
        public void applyPart(int version, Bytes changes) {
            if (parts == 0) {
                effects().schedule("daily", 0, Bytes.ofUtf8("daily"));
            }
            effects().emit(Bytes.ofUtf8("part " + parts++));
        }
    }

    /** Shows what a command gets from its replica. */
    private static class Probe extends TypedStateMachine<String, Bytes, String, String> {
        static final long DAY_MILLIS = 86_400_000;

        Probe() {
            super(TEXT);
        }

        @Override
        protected String apply(String command, CommandContext<String, String> context) {
            return switch (command) {
                case "session" -> Long.toString(context.command().session());
                case "random" -> Long.toString(context.random().nextLong());
                case "daily", "at once" -> {
                    context.emit(Long.toString(context.timeMillis()));
                    context.schedule(
                            command, context.timeMillis() + (command.equals("daily") ? DAY_MILLIS : 0), command);
                    yield "";
                }
                default -> throw new LinkageError("no such command");
            };
        }

        @Override
        public void sessionExpired(long session, long timeMillis) {
            effects().emit(Bytes.ofUtf8("expired " + session));
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }
}
