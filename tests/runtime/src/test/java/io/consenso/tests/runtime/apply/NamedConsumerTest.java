// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.Backup;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.GroupEntries;
import io.consenso.tests.runtime.fixture.Restores;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NamedConsumerTest extends NotesTest {
    private static final String NAME = "outbox";

    private final List<Call> handled = new ArrayList<>();

    /** Runs before an event counts as handled. */
    private BiConsumer<PeerId, String> before = (_, _) -> {};

    private boolean acceptsLoss;

    private record Call(PeerId peer, FeedEvent<String> event) {}

    private final class Handler implements FeedHandler<String> {
        private final PeerId peer;

        Handler(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void handle(FeedEvent<String> event) {
            before.accept(peer, event.value());
            handled.add(new Call(peer, event));
        }

        @Override
        public void onLoss(EventsLostException loss) throws Exception {
            if (!acceptsLoss) {
                FeedHandler.super.onLoss(loss);
            }
        }
    }

    private void consume(PeerId peer, String name, FeedHandler<String> handler) {
        node(peer).run(() -> replica(peer).typed(Notes.SCHEMA).consume(name, handler));
    }

    private void consumeEverywhere() {
        cluster.peers().forEach(peer -> consume(peer, NAME, new Handler(peer)));
        run(300);
    }

    private PeerId startConsuming(int size) {
        PeerId leader = start(size, 1);
        consumeEverywhere();
        return leader;
    }

    private PeerId restartAll() {
        cluster.peers().forEach(peer -> node(peer).kill());
        cluster.peers().forEach(cluster::restart);
        return cluster.awaitLeader(SOON);
    }

    private void noteAtOnce(PeerId peer, int from, int to) {
        List<CompletableFuture<?>> replies = new ArrayList<>();
        IntStream.range(from, to).forEach(i -> replies.add(send(peer, "note " + i)));
        replies.forEach(reply -> cluster.await(reply, SOON));
    }

    private List<String> texts() {
        return handled.stream().map(call -> call.event().value()).toList();
    }

    private List<FeedEvent<String>> eventsOn(PeerId peer) {
        return handled.stream()
                .filter(call -> call.peer().equals(peer))
                .map(Call::event)
                .toList();
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    private double lag(PeerId peer) {
        return ReplicaFigures.of(replica(peer)).read(Metric.CONSUMER_LAG);
    }

    private String advice(PeerId peer) {
        return replica(peer).advice().orElse("");
    }

    private void remove(PeerId via, String name) {
        var admin = via.equals(REMOTE) ? client().admin() : replica(via).admin();
        cluster.await(node(via).call(() -> admin.removeConsumer(name).thenApply(_ -> true)), SOON);
    }

    @Test
    void theNextLeaderContinuesAfterACrash() {
        PeerId leader = startConsuming(3);
        note(leader, 0, 5);
        run(300);
        assertThat(eventsOn(leader)).hasSize(5);
        node(leader).crash();
        note(others(leader).getFirst(), 5, 10);
        run(300);
        assertThat(texts()).isEqualTo(numbers(0, 10));
        assertThat(others(leader))
                .allMatch(peer -> lag(peer) == 0 && advice(peer).isEmpty());
    }

    @Test
    void timersAndConsumersLeaveALeaderThatHangs() {
        PeerId leader = startConsuming(3);
        note(leader, 0, 2);
        execute(leader, "in 2000 a note 2");
        run(1_000);
        var _ = cluster.call(
                leader,
                replica -> replica.propose(Bytes.ofUtf8("cancel none"))
                        .thenRun(() -> node(leader).takes(Duration.ofSeconds(20))));
        run(5_000);
        assertThat(texts()).isEqualTo(numbers(0, 3));
        run(20_000);
        assertThat(texts()).isEqualTo(numbers(0, 3));
        assertThat(eventsOn(leader)).hasSize(2);
    }

    @Test
    void theLogShowsTheEntryOfATimerButNoPositions() throws IOException {
        PeerId leader = startConsuming(3);
        long millis = node(leader).host().wallMillis();
        execute(leader, "in 500 a note 0");
        run(2_000);
        assertThat(texts()).containsExactly("0");
        assertThat(GroupEntries.since(millis, node(leader).storage(), GROUP))
                .containsExactly("timers: fires the timers that are due");
    }

    @Test
    void aLeaderThatClosesStoresItsPosition() {
        PeerId leader = startConsuming(3);
        run(1_000);
        noteAtOnce(leader, 0, 5);
        runUntil(() -> handled.size() == 5);
        node(leader).run(replica(leader)::close);
        note(others(leader).getFirst(), 5, 7);
        run(300);
        assertThat(texts()).isEqualTo(numbers(0, 7));
    }

    @Tag("long")
    @Test
    void aLeaderThatIsCutOffStopsAtTheEndOfItsWindow() {
        PeerId leader = start(3, 1);
        noteAtOnce(leader, 0, 600);
        before = (peer, text) -> {
            if (peer.equals(leader) && text.equals("0")) {
                simulation.network().isolate(leader);
            }
        };
        consumeEverywhere();
        runUntil(() -> texts().contains("599"));
        PeerId next = handled.getLast().peer();
        simulation.network().heal();
        run(2_000);
        assertThat(eventsOn(next).stream().map(FeedEvent::value)).isEqualTo(numbers(0, 600));
        assertThat(eventsOn(leader)).isEqualTo(eventsOn(next).subList(0, 256));
    }

    @Tag("long")
    @Test
    void aHandlerThatHangsStopsNothingElseAndEndsItsTurnWithTheLeadership() {
        PeerId leader = startConsuming(3);
        List<String> other = new ArrayList<>();
        consume(leader, "other", event -> other.add(event.value()));
        before = (peer, text) -> {
            if (peer.equals(leader) && text.equals("2")) {
                node(peer).takes(Duration.ofSeconds(14));
            }
        };
        note(leader, 0, 6);
        run(11_000);
        assertThat(other).isEqualTo(numbers(0, 6));
        assertThat(advice(leader)).contains("outbox has been in its handler");
        assertThat(replica(leader).health().isReady()).isTrue();

        cluster.await(cluster.transferLeadership(leader, others(leader).getFirst()), SOON);
        run(4_000);
        assertThat(texts()).containsExactly("0", "1", "2", "3", "4", "5", "2");
    }

    @Test
    void aHandlerThatThrowsGetsTheEventAgainWithGrowingPauses() {
        PeerId leader = startConsuming(3);
        AtomicInteger attempts = new AtomicInteger();
        before = (_, text) -> {
            if (text.equals("1") && attempts.incrementAndGet() <= 6) {
                throw new AssertionError("the webhook is down");
            }
        };
        try (Warnings warnings = new Warnings()) {
            note(leader, 0, 4);
            run(2_000);
            assertThat(warnings.take()).hasSize(3).allMatch(line -> line.contains("outbox fails at the event"));
        }
        assertThat(attempts).hasValue(5);
        assertThat(advice(leader)).contains("the webhook is down");
        assertThat(cluster.peers()).allMatch(peer -> lag(peer) >= 3);
        run(5_000);
        assertThat(texts()).isEqualTo(numbers(0, 4));
        assertThat(advice(leader)).isEmpty();
        assertThat(lag(leader)).isZero();
    }

    /** Emits the events 0 to 3, of which 1 and 2 always fail. */
    private PeerId startStuck() {
        PeerId leader = startConsuming(3);
        before = (_, text) -> assertThat(text).isNotIn("1", "2");
        noteAtOnce(leader, 0, 4);
        run(1_000);
        return leader;
    }

    private EventPosition failing(PeerId leader) {
        return EventPosition.parse(advice(leader).replaceFirst(".*? fails at the event ([^,]+),.*", "$1"));
    }

    private CompletableFuture<Boolean> skip(PeerId via, EventPosition event) {
        var admin = via.equals(REMOTE) ? client().admin() : replica(via).admin();
        return node(via).call(() -> admin.skipEvent(NAME, event).thenApply(_ -> true));
    }

    private void assertFails(CompletableFuture<?> call, Class<? extends ConsensusException> type) {
        run(5_000);
        assertThatThrownBy(() -> call.getNow(null)).hasCauseInstanceOf(type);
    }

    @Test
    void aSkipDropsOnlyTheNamedEventAndSurvivesTheLeader() {
        PeerId leader = startStuck();
        EventPosition first = failing(leader);
        EventPosition foreign = new EventPosition(Optional.of(new GroupIdentity(7, 0)), first.index(), first.ordinal());
        assertFails(skip(leader, foreign), ConsensusException.ChangeRefused.class);
        try (Warnings warnings = new Warnings()) {
            cluster.await(skip(others(leader).getFirst(), first), SOON);
            assertThat(warnings.take()).anyMatch(line -> line.contains("skips the event " + first));
        }
        node(leader).crash();
        run(5_000);
        PeerId next = cluster.awaitLeader(SOON);
        assertFails(skip(next, first), ConsensusException.ChangeRefused.class);
        assertThat(texts()).containsExactly("0");
        cluster.await(skip(REMOTE, failing(next)), SOON);
        run(300);
        assertThat(texts()).containsExactly("0", "3");
        assertThat(advice(next)).doesNotContain(NAME);
    }

    @Test
    void aSkipInAnIdleGroupSurvivesARestartOfAll() {
        options.sleepAfter(Duration.ofSeconds(1));
        startStuck();
        run(60_000);
        cluster.await(skip(REMOTE, failing(cluster.awaitLeader(SOON))), SOON);
        restartAll();
        before = (_, _) -> {};
        consumeEverywhere();
        run(10_000);
        assertThat(texts()).containsExactly("0", "2", "3");
    }

    @Test
    void twoSkipsAtOnceDropOneEvent() {
        PeerId leader = startStuck();
        var calls = List.of(skip(leader, failing(leader)), skip(leader, failing(leader)));
        run(1_000);
        assertThat(calls)
                .allMatch(CompletableFuture::isDone)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(1);
        before = (_, _) -> {};
        run(3_000);
        assertThat(texts()).containsExactly("0", "2", "3");
    }

    @Test
    void anAttemptThatSucceedsDuringASkipWins() {
        PeerId leader = startStuck();
        EventPosition first = failing(leader);
        AtomicInteger attempts = new AtomicInteger();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        before = (peer, text) -> {
            if (text.equals("1")) {
                calls.add(replica(peer).admin().skipEvent(NAME, first));
                node(peer).takes(Duration.ofMillis(500));
            } else {
                assertThat(attempts.incrementAndGet()).isGreaterThan(2);
            }
        };
        runUntil(() -> !calls.isEmpty());
        assertFails(calls.getFirst(), ConsensusException.ChangeRefused.class);
        assertThat(texts()).isEqualTo(numbers(0, 4));
    }

    @Test
    void aSkipOnALeaderThatIsCutOffDeliversNothingAndCanBeRepeated() {
        PeerId leader = startStuck();
        before = (_, text) -> assertThat(text).isNotEqualTo("1");
        EventPosition first = failing(leader);
        simulation.network().isolate(leader);
        assertFails(skip(leader, first), ConsensusException.OutcomeUnknown.class);
        assertThat(texts()).containsExactly("0");
        simulation.network().heal();
        run(2_000);
        cluster.await(skip(leader, first), SOON);
        run(300);
        assertThat(texts()).containsExactly("0", "2", "3");
    }

    @Test
    void positionsAreStoredInBatchesAndNotWhileIdle() {
        PeerId leader = start(1, 1);
        noteAtOnce(leader, 0, 600);
        long emitted = cluster.status(leader).commitIndex();
        consumeEverywhere();
        long stored = cluster.status(leader).commitIndex();
        assertThat(texts()).isEqualTo(numbers(0, 600));
        assertThat(stored - emitted).isLessThan(10);
        run(10_000);
        assertThat(cluster.status(leader).commitIndex()).isEqualTo(stored);
    }

    @Test
    void aPositionSurvivesASnapshotAndABackup() {
        PeerId leader = startConsuming(1);
        note(leader, 0, 3);
        run(300);
        var _ = checkpoint(leader);
        note(restartAll(), 3, 5);
        var backup = new ByteArrayOutputStream();
        var admin = client().admin();
        cluster.await(node(REMOTE).call(() -> admin.backup(backup)), SOON);

        prepare(1, 2);
        cluster.storage((node, storage) -> {
            try {
                Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, node.peer());
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        PeerId restored = cluster.start().awaitLeader(SOON);
        note(restored, 5, 6);
        assertThat(lag(restored)).isPositive();
        consumeEverywhere();
        assertThat(texts()).isEqualTo(numbers(0, 6));
    }

    private PeerId loseEvents() {
        options.feedBytesMax(256);
        PeerId first = startConsuming(1);
        note(first, 0, 1);
        run(300);
        PeerId leader = restartAll();
        noteAtOnce(leader, 1, 200);
        handled.clear();
        return leader;
    }

    private void assertHasOnlyTheLastOf(int count) {
        assertThat(texts()).hasSizeBetween(1, count / 2).isEqualTo(numbers(count - handled.size(), count));
    }

    @Test
    void lostEventsStopAConsumerUntilItIsRemoved() {
        PeerId leader = loseEvents();
        consumeEverywhere();
        assertThat(handled).isEmpty();
        assertThat(advice(leader)).contains("outbox has lost events", "remove-consumer outbox");
        remove(REMOTE, NAME);
        run(300);
        assertHasOnlyTheLastOf(200);
        assertThat(advice(leader)).isEmpty();
    }

    @Tag("long")
    @Test
    void aHandlerCanAcceptALoss() {
        PeerId leader = loseEvents();
        acceptsLoss = true;
        consumeEverywhere();
        assertHasOnlyTheLastOf(200);
        assertThat(lag(leader)).isZero();
    }

    @Test
    void aNewConsumerDoesNotPassEventsThatFollowItsCreation() {
        options.feedBytesMax(256);
        PeerId first = startConsuming(1);
        run(1_000);
        assertThat(advice(first)).isEmpty();
        PeerId leader = restartAll();
        noteAtOnce(leader, 0, 200);
        consumeEverywhere();
        assertThat(handled).isEmpty();
        assertThat(advice(leader)).contains("outbox has lost events");
    }

    @Test
    void aConsumerThatHasHandledAnEventIsNotNewForTheNextLeader() {
        assertTheNextLeaderReportsTheGap(250);
    }

    @Test
    void norIsOneThatHasBegunBehindLostEvents() {
        assertTheNextLeaderReportsTheGap(400);
    }

    /** The feed keeps about 280 events. */
    private void assertTheNextLeaderReportsTheGap(int older) {
        options.feedBytesMax(2_048);
        PeerId leader = start(3, 1);
        note(leader, 0, older);
        before = (peer, _) -> {
            simulation.network().isolate(leader);
            if (peer.equals(leader) && !handled.isEmpty()) {
                throw new IllegalStateException("the webhook is down");
            }
        };
        consume(leader, NAME, new Handler(leader));
        runUntil(() -> !handled.isEmpty());
        note(others(leader).getFirst(), older, older + 150);
        others(leader).forEach(peer -> consume(peer, NAME, new Handler(peer)));
        run(1_000);
        assertThat(texts()).hasSize(1);
        assertThat(others(leader)).anyMatch(peer -> advice(peer).contains("outbox has lost events"));
    }

    @Test
    void onlyARetiredConsumerCanBeRemoved() {
        PeerId first = startConsuming(3);
        assertThatThrownBy(() -> remove(others(first).getFirst(), NAME))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("runs on " + first);
        PeerId leader = restartAll();
        PeerId follower = others(leader).getFirst();
        note(leader, 0, 2);
        assertThat(advice(leader)).contains("outbox has waiting events");
        assertThatThrownBy(() -> remove(follower, "outbx")).hasMessageContaining("only [outbox]");
        remove(follower, NAME);
        assertThat(advice(leader)).isEmpty();
        assertThat(lag(leader)).isZero();
    }

    @Tag("long")
    @Test
    void aConsumerWaitsWhileTheGroupHasTooMany() {
        PeerId first = start(1, 1);
        IntStream.range(0, 64).forEach(i -> consume(first, "old" + i, _ -> {}));
        assertThatThrownBy(this::consumeEverywhere).hasMessageContaining("already has 64");
        note(first, 0, 1);
        run(500);
        PeerId leader = restartAll();
        consumeEverywhere();
        assertThat(advice(leader)).contains("outbox waits, because the group has 64");
        remove(leader, "old7");
        run(300);
        assertThat(texts()).containsExactly("0");
    }

    @Test
    void refusesCallsThatCannotWork() {
        PeerId leader = startConsuming(1);
        assertThatThrownBy(this::consumeEverywhere).hasMessageContaining("already has the consumer outbox");
        assertThatThrownBy(() -> consume(leader, "out box", _ -> {})).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> client().consume(NAME, _ -> {})).isInstanceOf(ConsensusException.NotSupported.class);
        node(leader).run(replica(leader)::close);
        assertThatThrownBy(() -> consume(leader, "late", _ -> {})).isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void aRestoredMomentRepeatsOnlyUnhandledEventsWithTheirPositions() {
        var archive = new MemoryArchiveStore();
        options.archive(archive);
        note(startConsuming(1), 0, 3);
        run(300);
        PeerId leader = restartAll();
        note(leader, 3, 5);
        long index = cluster.status(leader).commitIndex();
        handled.clear();
        consumeEverywhere();
        List<FeedEvent<String>> original = eventsOn(leader);
        run(3_000);

        prepare(1, 2);
        Restores.prepare(cluster, archive, index);
        handled.clear();
        cluster.start();
        runUntil(() -> cluster.replica(leader).isPresent());
        consumeEverywhere();
        run(3_000);
        assertThat(eventsOn(leader)).hasSize(2).isEqualTo(original);
    }
}
