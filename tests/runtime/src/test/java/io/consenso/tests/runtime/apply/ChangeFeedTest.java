// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.TypedGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeFeedTest extends NotesTest {
    private static final class Recorder implements Flow.Subscriber<FeedEvent<String>> {
        final List<FeedEvent<String>> events = new ArrayList<>();
        Flow.Subscription subscription;
        Throwable failure;

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
        }

        @Override
        public void onNext(FeedEvent<String> event) {
            events.add(event);
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
        }

        @Override
        public void onComplete() {
            throw new AssertionError("a feed never completes");
        }

        List<String> texts() {
            return events.stream().map(FeedEvent::value).toList();
        }
    }

    private Recorder subscribe(PeerId peer, EventPosition from, long demand) {
        Recorder recorder = new Recorder();
        var _ = typed(peer, group -> {
            group.events(from).subscribe(recorder);
            return CompletableFuture.completedFuture(true);
        });
        run(10);
        node(peer).run(() -> recorder.subscription.request(demand));
        run(500);
        return recorder;
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    private PeerId reader(boolean isRemote, PeerId leader) {
        return isRemote ? REMOTE : others(leader).getFirst();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void continuesAcrossAFailOverWithoutGapsOrRepetitions(boolean isRemote) {
        PeerId leader = start(3, 1);
        note(leader, 0, 5);
        Recorder recorder = subscribe(reader(isRemote, leader), EventPosition.FIRST, Long.MAX_VALUE);
        note(leader, 5, 10);
        assertThatThrownBy(() -> execute(leader, "fail note discarded")).hasMessage("as asked");
        simulation.network().isolate(leader);
        note(others(leader).getFirst(), 10, 15);
        run(5_000);
        assertThat(recorder.texts()).isEqualTo(numbers(0, 15));
        assertThat(recorder.failure).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deliversOnlyWhatIsRequestedAndResumesElsewhere(boolean isRemote) {
        PeerId leader = start(3, 1);
        PeerId reader = reader(isRemote, leader);
        IntStream.range(0, 10).forEach(i -> send(leader, "note " + i).isDone());
        Recorder first = subscribe(reader, EventPosition.FIRST, 4);
        assertThat(first.texts()).isEqualTo(numbers(0, 4));
        String stored = first.events.get(3).next().toString();
        assertThat(subscribe(leader, EventPosition.parse(stored), 100).texts()).isEqualTo(numbers(4, 10));
        node(reader).run(first.subscription::cancel);
        node(reader).run(() -> first.subscription.request(1));
        run(100);
        assertThat(first.texts()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beginsAtTheEndOfTheFeed(boolean isRemote) {
        PeerId leader = start(3, 1);
        note(leader, 0, 3);
        EventPosition end = cluster.await(typed(reader(isRemote, leader), TypedGroup::feedEnd), SOON);
        Recorder recorder = subscribe(reader(isRemote, leader), end, 100);
        run(30_000);
        note(leader, 3, 5);
        run(100);
        assertThat(recorder.texts()).isEqualTo(numbers(3, 5));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tellsASlowSubscriberThatItsEventsAreGone(boolean isRemote) {
        options.feedBytesMax(256);
        PeerId leader = start(3, 1);
        PeerId reader = reader(isRemote, leader);
        Recorder slow = subscribe(reader, EventPosition.FIRST, 1);
        note(leader, 0, 200);
        run(500);
        node(reader).run(() -> slow.subscription.request(1_000));
        run(500);
        assertThat(slow.texts()).isEqualTo(numbers(0, slow.events.size()));
        assertThat(slow.failure).isInstanceOf(EventsLostException.class);
        List<String> rest = subscribe(reader, ((EventsLostException) slow.failure).oldest(), 1_000)
                .texts();
        assertThat(rest).isNotEmpty().isEqualTo(numbers(200 - rest.size(), 200));
    }

    @Test
    @Tag("slow")
    void aRemoteSubscriberThatIsPagesBehindGetsEachEventOnceFromAnyMember() {
        PeerId leader = start(3, 1);
        List<String> texts = numbers(0, 45).stream()
                .map(number -> number + "x".repeat(100_000))
                .toList();
        texts.forEach(text -> execute(leader, "note " + text));
        Recorder behind = subscribe(REMOTE, EventPosition.FIRST, 1);

        for (PeerId member : cluster.peers()) {
            simulation.network().isolate(member);
            node(REMOTE).run(() -> behind.subscription.request(15));
            run(5_000);
            simulation.network().heal();
            run(2_000);
        }

        assertThat(behind.texts()).isEqualTo(texts);
        assertThat(behind.failure).isNull();
    }

    @Test
    void aSnapshotBringsTheEventsThatAReplicaHasMissed() {
        options.trailingEntries(0);
        PeerId leader = start(3, 1);
        PeerId behind = others(leader).getFirst();
        note(leader, 0, 3);
        Recorder recorder = subscribe(behind, EventPosition.FIRST, 100);
        simulation.network().isolate(behind);
        note(leader, 3, 8);
        others(behind).forEach(this::checkpoint);
        simulation.network().heal();
        run(5_000);
        assertThat(cluster.machine(behind).restores).isEqualTo(1);
        assertThat(recorder.texts()).isEqualTo(numbers(0, 8));
    }

    @Test
    void aPositionOfAnotherHistoryIsRefused() {
        PeerId leader = start(3, 1);
        note(leader, 0, 3);
        EventPosition foreign = new EventPosition(Optional.of(new GroupIdentity(0, 7)), 1, 0);
        assertThat(subscribe(leader, foreign, 1).failure).isInstanceOf(EventsLostException.class);
    }

    @Test
    void closingFailsASubscriberThatRequestsNothingMore() {
        PeerId leader = start(3, 1);
        note(leader, 0, 3);
        Recorder local = subscribe(leader, EventPosition.FIRST, 1);
        Recorder remote = subscribe(REMOTE, EventPosition.FIRST, 1);
        node(leader).run(replica(leader)::close);
        node(REMOTE).run(client()::close);
        run(3_000);
        assertThat(List.of(local.failure, remote.failure)).allMatch(ConsensusException.Halted.class::isInstance);
    }

    @Test
    void waitingRemoteSubscribersTakeNoPlaceOfAQuery() {
        options.pendingMax(4, 1 << 20);
        clientOptions = clientOptions.withPendingMax(4, 1 << 20);
        PeerId leader = start(3, 1);
        List<Recorder> recorders = IntStream.range(0, 12)
                .mapToObj(_ -> subscribe(REMOTE, EventPosition.FIRST, 1))
                .toList();

        CompletableFuture<String> size = typed(REMOTE, group -> group.query("size"));
        run(50);
        assertThat(size).isCompletedWithValue("0");
        note(leader, 0, 1);
        run(50);
        assertThat(recorders)
                .allSatisfy(recorder -> assertThat(recorder.texts()).containsExactly("0"));
    }

    @Test
    void aSubscriberLearnsWhyItsReplicaHasHalted() {
        PeerId leader = start(3, 1);
        PeerId follower = others(leader).getFirst();
        Recorder waiting = subscribe(follower, EventPosition.FIRST, 10);

        node(follower).disk().failNextWrite(new IOException("expected by the test"));
        note(leader, 0, 1);
        run(3_000);

        assertThat(List.of(waiting.failure, subscribe(follower, EventPosition.FIRST, 1).failure))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(ConsensusException.Halted.class)
                        .hasMessageContaining("expected by the test"));
    }
}
