// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.PeerId;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.route.OwnReplicas;
import io.consenso.partitions.internal.route.Router;
import io.consenso.spi.MemoryBudget;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the memory that the calls of all partitions share. */
class PartitionBudgetTest extends PartitionedTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[1 << 20]);

    @Test
    void callsShareTheBudgetAndOnePartitionCannotTakeAll() {
        prepare(4);
        MemoryBudget budget = MemoryBudget.of(64 << 20);
        SimulatedNode process = cluster.simulation.node(PeerId.of("caller"));
        process.start();
        cluster.run(1);
        long[] taken = new long[4];
        cluster.simulation.network().isolate(process.peer());

        process.run(() -> {
            var channel = new Channel(process.transport(), process.host().lane("caller"), new Names("orders"), false);
            var router = new Router(channel, process.host(), ClientOptions.defaults(), 4, OwnReplicas.NONE, budget);
            for (int partition = 0; partition < 3; partition++) {
                while (!router.partition(partition).propose(LARGE).isDone()) {
                    taken[partition] += LARGE.length();
                }
            }
            taken[3] = router.partition(3).propose(Bytes.ofLong(1)).isDone() ? 0 : Long.BYTES;
        });
        cluster.run(1);

        assertThat(Arrays.stream(taken).sum()).isLessThan(budget.bytesMax(MemoryBudget.Use.LOCAL_REQUESTS));
        assertThat(taken[1]).isPositive();
        assertThat(taken[3]).isPositive();
        cluster.run(11_000);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void leaderlessPartitionsLeaveRoomForOrdinaryCalls() {
        prepare(17);
        MemoryBudget budget = MemoryBudget.of((256 << 20) / 3);
        Bytes ordinary = Bytes.wrap(new byte[64 << 10]);
        SimulatedNode process = cluster.simulation.node(PeerId.of("caller"));
        process.start();
        cluster.run(1);
        int[] taken = new int[17];
        cluster.simulation.network().isolate(process.peer());

        process.run(() -> {
            var channel = new Channel(process.transport(), process.host().lane("caller"), new Names("orders"), false);
            var router = new Router(channel, process.host(), ClientOptions.defaults(), 17, OwnReplicas.NONE, budget);
            all().forEach(partition -> {
                while (!router.partition(partition).propose(ordinary).isDone()) {
                    taken[partition]++;
                }
            });
        });
        cluster.run(1);

        assertThat(taken).doesNotContain(0);
    }

    @Test
    @Tag("slow")
    void stalledSubscribersHoldSmallPages() {
        int events = 20_000;
        prepare(1);
        cluster.settings = (_, builder) -> builder.stateMachine(_ -> new Tally() {
            @Override
            protected Long apply(Long command, CommandContext<Long, Long> context) {
                for (long event = 0; event < events; event++) {
                    context.emit(event);
                }
                return command;
            }
        });
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller caller = cluster.client(1);
        EventPosition start = cluster.await(
                caller.process().call(() -> caller.calls().partition(0).feedEnd()));
        cluster.await(caller.add(0));
        // The first eight may read ahead.
        Counter[] subscribers = new Counter[9];
        Arrays.setAll(subscribers, _ -> new Counter());
        for (Counter subscriber : subscribers) {
            caller.process().run(() -> caller.calls().partition(0).events(start).subscribe(subscriber));
            cluster.run(300);
        }

        // Without the nodes, a subscriber gets only what it holds.
        cluster.crash(1, 2, 3);
        for (Counter subscriber : subscribers) {
            caller.process().run(() -> subscriber.subscription.join().request(Long.MAX_VALUE));
        }
        cluster.run(300);

        assertThat(subscribers[0].count).isEqualTo(events);
        assertThat(subscribers[8].count).isBetween(1, (64 << 10) / Long.BYTES);
    }

    private static final class Counter implements Flow.Subscriber<FeedEvent<Bytes>> {
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private int count;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription.complete(given);
        }

        @Override
        public void onNext(FeedEvent<Bytes> event) {
            count++;
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
