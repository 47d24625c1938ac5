// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedHandler;
import io.consenso.PeerId;
import io.consenso.TypedStateMachine;
import io.consenso.internal.metrics.Metric;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that events go when {@code feedRetention} has passed, without further commands. */
@Tag("process")
class EventExpiryTest extends ExpiryGroupTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    private boolean isFailing = true;

    private PeerId start(boolean isOnDisk, Duration retention) {
        machines = _ -> isOnDisk ? new Reminders.OnDisk(1) : new Reminders.InHeap();
        // With a disk, all but the last few events leave the heap.
        options.feedBytesMax(isOnDisk ? 1_000 : 1 << 20).feedRetention(retention);
        return start(3);
    }

    /** Emits the numbers of a range, with a pause after each. */
    private void trickle(PeerId leader, int from, int to, long pauseMillis) {
        for (int number = from; number < to; number++) {
            execute(leader, "emit " + number);
            run(pauseMillis);
        }
    }

    private List<String> kept(PeerId peer) {
        Recorder all = subscribe(peer, EventPosition.FIRST);
        Recorder rest = all.failure instanceof EventsLostException lost ? subscribe(peer, lost.oldest()) : all;
        node(peer).run(rest.subscription::cancel);
        return List.copyOf(rest.texts);
    }

    private void assertKept(int from, int to) {
        assertThat(cluster.peers()).allSatisfy(peer -> assertThat(kept(peer)).isEqualTo(numbers(from, to)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anIdleGroupDropsEachEventAtItsTimeAndThenIsSilent(boolean isOnDisk) {
        PeerId leader = start(isOnDisk, Duration.ofMinutes(40));
        trickle(leader, 0, 20, 2 * MINUTE - 1_000);
        assertKept(0, 20);

        run(21 * MINUTE);
        assertKept(11, 20);

        node(leader).kill();
        cluster.restart(leader);
        run(20 * MINUTE);
        assertKept(20, 20);
        assertSilent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aShorterRetentionAppliesToTheStoredEvents(boolean isOnDisk) {
        PeerId leader = start(isOnDisk, Duration.ofDays(365));
        execute(leader, "many 1000 100 3000");
        trickle(leader, 0, 60, MINUTE);
        cluster.peers().forEach(this::checkpoint);

        options.feedRetention(Duration.ofSeconds(40 * 60 + 50));
        restartAll();
        run(20_000);

        // On disk, an event can stay for a 32nd of the retention longer.
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(kept(peer)).isIn(numbers(isOnDisk ? 19 : 20, 60), numbers(20, 60)));
        assertThat(check().stream().map(digest -> digest.value()).distinct()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eventsExpireOnFullDisks(boolean isOnDisk) {
        PeerId leader = start(isOnDisk, Duration.ofMinutes(10));
        trickle(leader, 0, 100, 3_000);
        fillDisksAndUseUpTheirWrites();

        run(11 * MINUTE);

        assertThat(cluster.peers()).allMatch(peer -> metric(peer, Metric.FEED_BYTES) == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anErasureDropsExactlyTheExpiredEvents(boolean isOnDisk) {
        PeerId leader = start(isOnDisk, Duration.ofHours(32));
        execute(leader, "many 1000 1000 1000");
        trickle(leader, 0, 30, 30_000);
        emit(leader, 30, 100);
        // A run on disk may span an hour, so some of its events have expired and others have not.
        cluster.peers()
                .forEach(
                        peer -> node(peer).clock().stepWall(Duration.ofHours(32).minusSeconds(10 * 30 + 20)));

        erase(others(leader).getFirst());

        assertKept(20, 100);
        assertThat(check().stream().map(digest -> digest.value()).distinct()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConsumerHoldsExpiredEventsAndAnErasureSaysSo(boolean isOnDisk) {
        PeerId leader = start(isOnDisk, Duration.ofMinutes(1));
        FeedHandler<String> handler = _ -> {
            if (isFailing) {
                throw new IOException("the webhook is down");
            }
        };
        cluster.peers()
                .forEach(peer -> node(peer)
                        .run(() -> replica(peer).typed(Reminders.SCHEMA).consume("outbox", handler)));
        trickle(leader, 0, 30, 2_000);
        assertSilent();
        assertKept(0, 30);

        assertThatThrownBy(() -> erase(leader))
                .hasMessageContaining("keeps expired events")
                .hasMessageContaining("the consumer outbox has not handled");

        isFailing = false;
        run(2 * MINUTE);
        assertKept(30, 30);
        erase(leader);
    }

    @Test
    void aGroupIsSilentWhileAConsumerHoldsARunThatHasJustExpired() {
        PeerId leader = start(true, Duration.ofDays(1));
        FeedHandler<String> failing = _ -> {
            throw new IOException("the webhook is down");
        };
        node(leader).run(() -> replica(leader).typed(Reminders.SCHEMA).consume("outbox", failing));
        emit(leader, 0, 50);

        cluster.peers().forEach(peer -> node(peer).clock().stepWall(Duration.ofDays(1)));
        run(2 * MINUTE);

        assertSilent();
    }

    @Test
    void anErasureIsRefusedIfAMemberLacksTheRetention() {
        PeerId leader = start(false, Duration.ofMinutes(1));
        PeerId odd = others(leader).getFirst();
        cluster.options(ReplicaOptions.defaults());
        node(odd).kill();
        cluster.restart(odd);
        run(3_000);

        assertThatThrownBy(() -> erase(leader))
                .hasMessageContaining("[" + odd + "]")
                .hasMessageContaining("differ in their feedRetention");
    }

    @Test
    void anErasureNeedsNoSealOnFullDisksAndTheLaterSealLacksTheReply() {
        machines = _ -> new Reminders.InHeap();
        PeerId leader = start(3);
        execute(leader, "nothing");
        run(1_000);
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(true));
        String reply = execute(leader, "cancel unknown");
        run(3_000);

        long erased = cluster.await(beginErasure(leader), SOON);
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(false));
        run(3_000);

        long end = lastIndex();
        assertThat(node(leader).disk().durable(GROUP).entries(erased + 1, end + 1, Integer.MAX_VALUE))
                .isNotEmpty()
                .noneMatch(entry -> entry.payload().toUtf8().contains(reply));
    }

    @Test
    void anErasureCountsTheEventsOfABurstThatAreNotInAFileYet() {
        machines = _ -> new Reminders.InHeap();
        options.feedBytesMax(64 << 10).feedRetention(Duration.ofMinutes(1));
        PeerId only = start(1);
        subscribe(only, EventPosition.FIRST);
        execute(only, "many 0 1 40000");
        run(3 * MINUTE);
        IntStream.range(1, 11).forEach(number -> execute(only, "many " + number + " 1 8000"));

        assertThatThrownBy(() -> erase(only)).hasMessageContaining("burst");
    }

    @Test
    void eventsThatWereStoredWithoutARetentionGoWithinAnHourAndAnErasureSaysWhen() {
        machines = _ -> new Reminders.InHeap();
        options.feedBytesMax(1 << 20);
        PeerId leader = start(3);
        trickle(leader, 0, 6, 25 * MINUTE);
        cluster.peers().forEach(this::checkpoint);
        options.feedRetention(Duration.ofMinutes(60));
        restartAll();
        run(5_000);
        assertKept(3, 6);

        assertThatThrownBy(() -> erase(leader)).hasMessageContaining("stored together with events that expire at");

        run(HOUR);
        assertKept(6, 6);
        erase(leader);
    }

    @Test
    void theEventsOfABurstExpireWhenItHasEnded() {
        machines = _ -> new Reminders.InHeap();
        options.feedRetention(Duration.ofSeconds(10));
        PeerId only = start(1);
        Recorder waiting = subscribe(only, EventPosition.FIRST);
        execute(only, "many 0 300 1000");
        run(MINUTE);
        assertThat(waiting.texts).hasSize(300);
        assertThatThrownBy(() -> erase(only)).hasMessageContaining("burst");

        run(6 * MINUTE);

        assertThat(metric(only, Metric.FEED_BYTES)).isZero();
    }

    @Test
    void anErasureWaitsForASnapshotAsLongAsItAdvances() {
        machines = peer -> new SlowSnapshots(peer);
        PeerId only = start(1);
        execute(only, "nothing");
        long began = simulation.now();

        erase(only);

        assertThat(Duration.ofNanos(simulation.now() - began)).isGreaterThan(Duration.ofMinutes(25));
    }

    /** Needs five minutes for each of six parts of a snapshot. */
    private final class SlowSnapshots extends TypedStateMachine<String, Bytes, String, String> {
        private final PeerId peer;

        SlowSnapshots(PeerId peer) {
            super(Reminders.SCHEMA);
            this.peer = peer;
        }

        @Override
        protected String apply(String command, CommandContext<String, String> context) {
            return "";
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                for (int part = 0; part < 6; part++) {
                    node(peer).takes(Duration.ofMinutes(5));
                    out.write(new byte[64 << 10]);
                }
            };
        }

        @Override
        public void restore(InputStream in) {}
    }
}
