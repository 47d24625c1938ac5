// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.client.Client;
import io.consenso.runtime.Replica;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupCallsTest {
    /** These concern the replica or the client itself, or return another interface. */
    private static final Set<String> NO_CALLS =
            Set.of("close", "health", "identity", "requestTimeout", "admin", "typed");

    @Test
    void aTypedGroupOffersAllCallsThatReplicaAndClientShare() {
        List<String> shared = new ArrayList<>(calls(Replica.class));
        shared.retainAll(calls(Client.class));

        assertThat(shared).containsAll(calls(GroupCalls.class)).contains("propose/2");
        assertThat(calls(TypedGroup.class)).containsAll(shared);
    }

    @Test
    void neitherReplicaNorClientKeepsADefault() {
        assertThat(Stream.<Class<?>>of(Replica.class, Client.class).flatMap(type -> Stream.of(type.getMethods())))
                .filteredOn(Method::isDefault)
                .map(Method::getName)
                .containsOnly("typed");
    }

    @Test
    void aQueryWithoutContentHasAMode() {
        Echo echo = new Echo();
        TypedGroup<String, ?, String, ?> group = echo.typed(Schema.of(Codec.UTF8, Codec.UTF8));

        assertThat(group.query()).isCompletedWithValue("");
        assertThat(group.query(ReadMode.LOCAL)).isCompletedWithValue("");
        assertThat(echo.modes).containsExactly(ReadMode.LINEARIZABLE, ReadMode.LOCAL);
    }

    private static List<String> calls(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass() != Object.class && !NO_CALLS.contains(method.getName()))
                .map(method -> method.getName() + "/" + method.getParameterCount())
                .toList();
    }

    private static final class Echo implements GroupCalls {
        final List<ReadMode> modes = new ArrayList<>();

        @Override
        public CompletableFuture<Bytes> propose(Bytes command) {
            return completedFuture(command);
        }

        @Override
        public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
            modes.add(mode);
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
        public CompletableFuture<Bytes> propose(Bytes command, int version) {
            return completedFuture(command);
        }

        @Override
        public void consume(String name, FeedHandler<Bytes> handler) {}

        @Override
        public GroupPosition position() {
            return GroupPosition.ZERO;
        }
    }
}
