// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class TypedRequestTest {
    sealed interface Order {}

    record Submit() implements Order, TypedRequest<Order, JobId> {}

    sealed interface Lookup<T extends Answer> extends TypedRequest<Lookup<?>, T> {}

    record Size() implements Lookup<Count> {}

    sealed interface Answer {}

    record JobId() implements Answer {}

    record Count() implements Answer {}

    private final Codec<Order> orders = Codec.of(_ -> new byte[1], _ -> new Submit());
    private final Codec<Lookup<?>> lookups = Codec.of(_ -> new byte[2], _ -> new Size());
    private final Codec<Answer> answers =
            Codec.of(_ -> new byte[0], bytes -> bytes.length == 1 ? new JobId() : new Count());
    private final Echo echo = new Echo();
    private final TypedGroup<Order, Lookup<?>, Answer, ?> jobs =
            echo.typed(Schema.of(orders, answers).withQueries(lookups));

    @Test
    void eachRequestHasItsOwnTypeOfReply() {
        List<CompletableFuture<JobId>> ids = List.of(jobs.submit(new Submit()), jobs.submit(new Submit(), 2));
        List<CompletableFuture<Count>> counts = List.of(jobs.ask(new Size()), jobs.ask(new Size(), ReadMode.LOCAL));

        assertThat(ids).map(CompletableFuture::join).containsOnly(new JobId());
        assertThat(counts).map(CompletableFuture::join).containsOnly(new Count());
        assertThat(echo.calls).containsExactly("command", "version 2", ReadMode.LINEARIZABLE, ReadMode.LOCAL);
    }

    @Test
    void theCallsWithTheCommonTypeStayUnambiguous() {
        Function<Submit, CompletableFuture<Answer>> propose = jobs::propose;

        assertThat(propose.apply(new Submit())).isCompletedWithValue(new JobId());
        assertThat(jobs.query(new Size())).isCompletedWithValue(new Count());
    }

    private static final class Echo implements GroupCalls {
        final List<Object> calls = new ArrayList<>();

        @Override
        public CompletableFuture<Bytes> propose(Bytes command) {
            calls.add("command");
            return completedFuture(command);
        }

        @Override
        public CompletableFuture<Bytes> propose(Bytes command, int version) {
            calls.add("version " + version);
            return completedFuture(command);
        }

        @Override
        public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
            calls.add(mode);
            return completedFuture(query);
        }

        @Override
        public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
            return _ -> {};
        }

        @Override
        public CompletableFuture<EventPosition> feedEnd() {
            return completedFuture(EventPosition.FIRST);
        }

        @Override
        public void consume(String name, FeedHandler<Bytes> handler) {}

        @Override
        public GroupPosition position() {
            return GroupPosition.ZERO;
        }
    }
}
