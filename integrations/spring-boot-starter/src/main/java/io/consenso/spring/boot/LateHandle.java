// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupCalls;
import io.consenso.GroupPosition;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Placement;
import io.consenso.partitions.TypedPartitions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds its group at the first call. So a state machine can inject its own {@link TypedGroup}, also through other beans. */
final class LateHandle implements GroupCalls {
    private final Supplier<GroupCalls> group;

    /** The other members of a test, which have no application of their own. */
    private final Supplier<List<? extends GroupCalls>> copies;

    private LateHandle(Supplier<GroupCalls> group, Supplier<List<? extends GroupCalls>> copies) {
        this.group = group;
        this.copies = copies;
    }

    @SuppressWarnings("unchecked") // the bean definition has the type arguments of the schema
    static TypedGroup<?, ?, ?, ?> typed(
            Supplier<GroupCalls> group,
            Supplier<List<? extends GroupCalls>> copies,
            Supplier<Schema<?, ?, ?, ?>> schema) {
        Supplier<Schema<Object, Object, Object, Object>> late =
                once(() -> (Schema<Object, Object, Object, Object>) schema.get());
        return new LateHandle(once(group), copies)
                .typed(Schema.of(
                                new LateCodec(() -> late.get().commands()),
                                new LateCodec(() -> late.get().replies()))
                        .withQueries(new LateCodec(() -> late.get().queries()))
                        .withEvents(new LateCodec(() -> late.get().events())));
    }

    static TypedPartitions<?, ?, ?, ?> typedPartitions(Supplier<PartitionCalls> partitions, Schema<?, ?, ?, ?> schema) {
        return new LatePartitions(once(partitions)).typed(schema);
    }

    /** Takes no lock, because the supplier may wait for that of the bean factory. */
    private static <T> Supplier<T> once(Supplier<T> supplier) {
        AtomicReference<@Nullable T> kept = new AtomicReference<>();
        return () -> {
            T value = kept.get();
            if (value == null) {
                value = supplier.get();
                kept.set(value);
            }
            return value;
        };
    }

    @Override
    public CompletableFuture<Bytes> propose(Bytes command) {
        return group.get().propose(command);
    }

    @Override
    public CompletableFuture<Bytes> propose(Bytes command, int version) {
        return group.get().propose(command, version);
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        return group.get().query(query, mode);
    }

    @Override
    public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        return group.get().events(from);
    }

    @Override
    public void consume(String name, FeedHandler<Bytes> handler) {
        group.get().consume(name, handler);
        copies.get().forEach(member -> member.consume(name, handler));
    }

    @Override
    public CompletableFuture<EventPosition> feedEnd() {
        return group.get().feedEnd();
    }

    @Override
    public GroupPosition position() {
        return group.get().position();
    }

    /** Selecting a partition is no call yet, because a factory may do that while the partitions start. */
    private record LatePartitions(Supplier<PartitionCalls> partitions) implements PartitionCalls {
        @Override
        public GroupCalls of(Bytes key) {
            return new LateHandle(() -> partitions.get().of(key), List::of);
        }

        @Override
        public GroupCalls partition(int number) {
            return new LateHandle(() -> partitions.get().partition(number), List::of);
        }

        @Override
        public CompletableFuture<List<Bytes>> queryAll(Bytes query, ReadMode mode) {
            return partitions.get().queryAll(query, mode);
        }

        @Override
        public CompletableFuture<Void> eraseDeleted() {
            return partitions.get().eraseDeleted();
        }

        @Override
        public void consumeAll(String name, FeedHandler<Bytes> handler) {
            partitions.get().consumeAll(name, handler);
        }

        @Override
        public CompletableFuture<Placement> placement() {
            return partitions.get().placement();
        }
    }

    private record LateCodec(Supplier<Codec<Object>> codec) implements Codec<Object> {
        @Override
        public Bytes encode(Object value) {
            return codec.get().encode(value);
        }

        @Override
        public Object decode(Bytes bytes) {
            return codec.get().decode(bytes);
        }
    }
}
