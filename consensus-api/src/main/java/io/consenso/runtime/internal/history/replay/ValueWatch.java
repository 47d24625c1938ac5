// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.StateView;
import io.consenso.internal.disk.TableCodec;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.NamedTable;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a value of the state after the calls of a replay, and finds those that have written it.
 *
 * @param <T> the value
 */
public final class ValueWatch<T> {
    private final Replayer replayer;
    private final Supplier<T> reader;
    private final Function<RecordedCall, Writes> writes;
    private final Queue<Found<T>> found = new ArrayDeque<>();
    private T value;
    private int version;
    private long index;
    private @Nullable RuntimeException failure;

    /** Whether a call has written the value, according to its rows. */
    private enum Writes {
        YES,
        NO,
        PERHAPS
    }

    /** A call with the values around it. */
    public record Found<T>(RecordedCall call, int versionBefore, T before, T after) {}

    private ValueWatch(Replayer replayer, Supplier<T> reader, Function<RecordedCall, Writes> writes) {
        this.replayer = replayer;
        this.reader = reader;
        this.writes = writes;
        value = reader.get();
        version = replayer.version();
        index = replayer.index();
    }

    /** Returns the calls after which the reader returns another value. */
    public static <T> Stream<Found<T>> ofValue(Replayer replayer, Supplier<T> reader) {
        return new ValueWatch<>(replayer, reader, _ -> Writes.PERHAPS).stream();
    }

    /** Returns the calls that write a row. */
    public static <K, V> Stream<Found<Optional<V>>> ofRow(
            Replayer replayer, TableCodec codec, NamedTable<K, V> table, K key) {
        List<Bytes> keys = codec.storedKeys(table, key);
        Supplier<Optional<Bytes>> reader = () -> replayer.read(
                StateView.class,
                view -> keys.stream()
                        .flatMap(stored -> codec.storedValue(view, table.name(), stored).stream())
                        .findFirst());
        return new ValueWatch<>(replayer, reader, call -> writes(call, table.name(), keys))
                .stream()
                        .map(raw -> new Found<>(
                                raw.call(),
                                raw.versionBefore(),
                                raw.before().map(bytes -> codec.valueOf(table, raw.versionBefore(), key, bytes)),
                                raw.after()
                                        .map(bytes ->
                                                codec.valueOf(table, raw.call().version(), key, bytes))));
    }

    /**
     * A migration reports no rows, and neither does a state whose snapshots are still streams. A deleted range has a name
     * with a space, such as "range of jobs".
     */
    private static Writes writes(RecordedCall call, String table, List<Bytes> keys) {
        if (keys.stream().anyMatch(call.rows().getOrDefault(table, Map.of())::containsKey)) {
            return Writes.YES;
        }
        boolean isComplete = call.command().isPresent()
                && !call.rows().isEmpty()
                && call.rows().keySet().stream().noneMatch(name -> name.contains(" "));
        return isComplete ? Writes.NO : Writes.PERHAPS;
    }

    private Stream<Found<T>> stream() {
        return Stream.generate(this::next).takeWhile(Optional::isPresent).map(Optional::orElseThrow);
    }

    private Optional<Found<T>> next() {
        if (index != replayer.index()) {
            throw new IllegalStateException(
                    "the replay has moved on without this stream; consume one stream at a time");
        }
        while (found.isEmpty() && failure == null && replayer.hasNext(Moment.LATEST)) {
            replayer.applyChecked(this::afterCall);
            index = replayer.index();
        }
        if (found.isEmpty() && failure != null) {
            throw failure;
        }
        return Optional.ofNullable(found.poll());
    }

    private void afterCall(RecordedCall call) {
        Writes written = writes.apply(call);
        if (written == Writes.NO || failure != null) {
            return;
        }
        try {
            T after = reader.get();
            if (written == Writes.YES || !Objects.deepEquals(value, after)) {
                found.add(new Found<>(call, version, value, after));
            }
            value = after;
            version = call.version();
        } catch (RuntimeException e) {
            // Here it would halt the replica in the middle of an entry.
            failure = e;
        }
    }
}
