// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.Schema;
import io.consenso.TypedRequest;
import io.consenso.partitions.PartitionCalls;
import io.consenso.tests.runtime.fixture.PartitionedCluster.Caller;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TypedPartitionsTest extends PartitionedTest {
    private record Count(boolean isValid) implements TypedRequest<Count, Long> {}

    private static final class CountCodec implements Codec<Count> {
        @Override
        public Bytes encode(Count query) {
            if (!query.isValid()) {
                throw new IllegalArgumentException("cannot encode");
            }
            return Bytes.EMPTY;
        }

        @Override
        public Count decode(Bytes bytes) {
            throw new IllegalArgumentException("cannot decode");
        }
    }

    private <T> T await(Caller caller, Supplier<CompletableFuture<T>> call) {
        List<CompletableFuture<T>> sent = new ArrayList<>();
        caller.process().run(() -> sent.add(call.get()));
        return cluster.await(sent.getFirst());
    }

    @Test
    void nodesAndClientsGetTheAnswersByNumber() {
        prepare(2);
        cluster.found(1, 2, 3);
        List<Long> expected = new ArrayList<>(List.of(0L, 0L));
        int number = PartitionCalls.partitionOf(Bytes.ofUtf8("key"), 2);
        for (Caller caller : List.of(cluster.member(1), cluster.client(2))) {
            var tallies = caller.calls().typed(Tally.SCHEMA.withQueries(new CountCodec()));
            var unreadable = caller.calls().typed(Schema.of(Codec.LONG, new CountCodec()));
            expected.set(number, await(caller, () -> tallies.of("key").propose(1L)));

            assertThat(await(caller, () -> tallies.queryAll())).isEqualTo(expected);
            assertThat(await(caller, () -> tallies.askAll(new Count(true)))).isEqualTo(expected);
            assertThat(tallies.queryAll(new Count(false))).isCompletedExceptionally();
            assertThatThrownBy(() -> await(caller, () -> unreadable.queryAll())).hasMessageContaining("cannot decode");
        }
        assertThat(expected).containsExactlyInAnyOrder(0L, 2L);
    }

    @Test
    void oneCallConsumesAllPartitionsAlsoAfterTheyHaveMoved() {
        prepare(2);
        Map<EventPosition, Long> handled = new HashMap<>();
        cluster.settings = (_, builder) -> builder.copies(1);
        cluster.afterStart = partitions ->
                partitions.typed(Tally.SCHEMA).consumeAll("mail", event -> handled.put(event.next(), event.value()));
        cluster.found(1);
        addToAll(cluster.member(1), 1);
        cluster.want(2);
        cluster.boot(2);
        cluster.awaitSettled();
        addToAll(cluster.member(2), 2);
        cluster.until(() -> handled.size() == 4);

        assertThat(handled.values()).containsExactlyInAnyOrder(1L, 1L, 2L, 2L);
        assertThatThrownBy(() -> cluster.on(2).consumeAll("mail", _ -> {}))
                .hasMessageContaining("already has the consumer mail");
        assertThatThrownBy(() -> cluster.client(2).calls().consumeAll("mail", _ -> {}))
                .isInstanceOf(ConsensusException.NotSupported.class);
    }

    @Test
    void aRefusedConsumerRunsInNoPartition() {
        prepare(2);
        List<String> handled = new ArrayList<>();
        cluster.settings = (_, builder) -> builder.copies(1);
        cluster.afterStart = partitions -> {
            partitions.partition(1).consume("mail", _ -> handled.add("second"));
            assertThatThrownBy(() -> partitions.consumeAll("mail", _ -> handled.add("refused")))
                    .hasMessageContaining("partition 1 already has");
            partitions.partition(0).consume("mail", _ -> handled.add("first"));
        };
        cluster.found(1);
        addToAll(cluster.member(1), 1);
        cluster.until(() -> handled.size() >= 2);

        assertThat(handled).containsOnly("first", "second");
    }
}
