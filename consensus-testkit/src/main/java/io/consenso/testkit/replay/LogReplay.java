// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.replay;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.TypedRequest;
import io.consenso.WaitingTimer;
import io.consenso.internal.disk.TableCodec;
import io.consenso.runtime.internal.history.commandlog.StoredHistory;
import io.consenso.runtime.internal.history.replay.RecordedCall;
import io.consenso.runtime.internal.history.replay.Replayer;
import io.consenso.runtime.internal.history.replay.ValueWatch;
import io.consenso.runtime.internal.history.replay.Verdict;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.NamedTable;
import io.consenso.spi.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a state machine over the archive or the data directory of a real group.
 *
 * <pre>{@code
 * try (var replay = LogReplay.ofArchive("/mnt/archive", "jobs").start(SCHEMA, new JobQueue())) {
 *     replay.writesTo(JOBS, 42L).forEach(System.out::println);
 * }
 * }</pre>
 *
 * <p>The code of a real replica applies the log, so commands have their recorded times and random numbers, resent ones are
 * applied once, and timers fire where they did. It runs on the calling thread, has no timeouts, and never changes the source.
 * Not thread-safe.
 *
 * <p>The methods that move the replay throw {@link UncheckedIOException} at a gap or at damage. They throw {@link
 * IllegalStateException} if a replica would halt, or if a seal in the log shows that the group had another outcome.
 *
 * @param <C> the commands; for a {@code PrimaryStateMachine}, the updates
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public final class LogReplay<C, Q, R, E> implements Closeable {
    private final Replayer replayer;
    private final Schema<C, Q, R, E> schema;
    private final ReplicatedState machine;
    private final Closeable owned;

    private LogReplay(Replayer replayer, Schema<C, Q, R, E> schema, ReplicatedState machine, Closeable owned) {
        this.replayer = replayer;
        this.schema = schema;
        this.machine = machine;
        this.owned = owned;
    }

    /** Returns a builder for a group in the archive at this path or URL. A partition has a name like {@code orders.3-of-16}. */
    public static Builder ofArchive(String location, String group) {
        return new Builder(group, Objects.requireNonNull(location), null, null);
    }

    /** Returns a builder for a group in an archive. The caller closes the store after the replay. */
    public static Builder ofArchive(ArchiveStore store, String group) {
        return new Builder(group, null, Objects.requireNonNull(store), null);
    }

    /**
     * Returns a builder for a group in the storage of a stopped node, such as {@code ReadOnlyStorage.open(directory)}. The
     * caller closes it after the replay. It has only the newest snapshot, so there may be little to replay.
     */
    public static Builder ofStorage(Storage storage, String group) {
        // A writable storage would create the group.
        if (!storage.groups().contains(group)) {
            throw new IllegalArgumentException(
                    "the storage has the groups " + storage.groups() + ", not '" + group + "'");
        }
        return new Builder(group, null, null, storage);
    }

    /** Returns the last log entry that the state contains, or 0. */
    public long index() {
        return replayer.index();
    }

    /** Returns the log time at that entry. */
    public Instant time() {
        return Instant.ofEpochMilli(replayer.timeMillis());
    }

    /**
     * Applies the log up to and including this entry. Throws {@link IllegalArgumentException} if the replay is already
     * past it, or the log ends before it.
     */
    public void runTo(long index) {
        replayer.runTo(Moment.ofIndex(index));
    }

    /** Applies all entries with at most this log time. Throws {@link IllegalArgumentException} if the replay is past it. */
    public void runTo(Instant time) {
        replayer.runTo(Moment.ofTime(time.toEpochMilli()));
    }

    /** Applies the rest of the log. */
    public void runToEnd() {
        replayer.runTo(Moment.LATEST);
    }

    /**
     * Returns the next call of the state machine, or empty at the end. The first step of a log entry applies the whole entry,
     * so a query sees its later commands too. All methods but this one and {@link #steps} continue with the next entry.
     */
    public Optional<Step<C, R, E>> step() {
        return replayer.step().map(call -> new Step<>(call, schema, machine));
    }

    /** Returns the remaining steps. Like the other streams, it moves the replay as it is consumed, and must stay sequential. */
    public Stream<Step<C, R, E>> steps() {
        return Stream.generate(this::step).takeWhile(Optional::isPresent).map(Optional::orElseThrow);
    }

    /**
     * Returns the remaining steps that put or delete a row of a {@code Table}, even if the value stays the same. Deleted ranges
     * and migrations count if they change the row. A value is empty while the row does not exist.
     *
     * @throws IllegalArgumentException if the state machine does not have this table
     */
    public <K, V> Stream<Change<C, R, E, Optional<V>>> writesTo(NamedTable<K, V> table, K key) {
        return ValueWatch.ofRow(replayer, TableCodec.of(machine), table, key).map(this::toChange);
    }

    /**
     * Returns the remaining steps that change the result of a function. It runs as in {@link #read}, but after each step, also
     * within an entry. Its results are compared with {@code equals}, so it must return a copy of a mutable object.
     */
    public <V, T> Stream<Change<C, R, E, T>> changesOf(Class<V> type, Function<? super V, ? extends T> function) {
        return ValueWatch.<T>ofValue(replayer, () -> read(type, function)).map(this::toChange);
    }

    private <T> Change<C, R, E, T> toChange(ValueWatch.Found<T> found) {
        return new Change<>(new Step<>(found.call(), schema, machine), found.before(), found.after());
    }

    /**
     * Runs to the end, or until an outcome differs from the seals in the log. These cover replies, rejections, rows, events
     * and timers, but no other change of a state in the heap. The last entries of the log may have no seal, and are then not
     * compared. Neither is code that only a leader runs: {@code decide}, {@code execute} and the steps of a migration.
     *
     * @throws IllegalStateException if the replay has met no seal, so that nothing was compared
     */
    public Comparison<C> compareWithSeals() {
        return new Comparison<>(replayer.compareWithSeals(), index(), schema.commands());
    }

    /**
     * Runs this replay and one of another build to the end, or until their steps differ. It needs no seals, and can show both
     * outcomes. A seal that refutes only this build is a difference too.
     *
     * @throws IllegalArgumentException unless the two are at the same entry
     * @throws IllegalStateException if there is no step to compare, or the other replay ends earlier
     */
    public Comparison<C> compareWith(LogReplay<?, ?, ?, ?> other) {
        return new Comparison<>(replayer.compareWith(other.replayer), index(), schema.commands());
    }

    /** Returns the answer to a query. If the state machine throws, so does this method. */
    public R query(Q query) {
        return schema.replies().decode(replayer.query(schema.queries().encode(query)));
    }

    /** Returns the answer to a query without content, which a {@code SimpleStateMachine} answers. */
    public R query() {
        return schema.replies().decode(replayer.query(Bytes.EMPTY));
    }

    /** Answers a query, and returns the type of reply that the query declares. */
    @SuppressWarnings("unchecked") // the request declares that it is a Q, and that its reply is a T
    public <T extends R> T ask(TypedRequest<? extends Q, T> query) {
        return (T) query((Q) query);
    }

    /**
     * Runs a function on the state machine or on a view of it, such as a {@code TableView}. It must change nothing.
     *
     * @throws IllegalArgumentException if neither has this type
     */
    public <V, T> T read(Class<V> type, Function<? super V, ? extends T> function) {
        return replayer.read(type, function);
    }

    /** Closes a state on disk, and deletes the temporary files. */
    @Override
    public void close() throws IOException {
        try (owned) {
            replayer.close();
        }
    }

    /** Selects what to replay. It can start any number of replays. */
    public static final class Builder {
        private final String group;
        private final @Nullable String location;
        private final @Nullable ArchiveStore store;
        private final @Nullable Storage storage;
        private Optional<String> history = Optional.empty();
        private @Nullable Moment from;
        private Moment until = Moment.LATEST;
        private boolean checksSeals = true;
        private Path temporary = Path.of(System.getProperty("java.io.tmpdir"));

        private Builder(
                String group, @Nullable String location, @Nullable ArchiveStore store, @Nullable Storage storage) {
            this.group = Objects.requireNonNull(group);
            this.location = location;
            this.store = store;
            this.storage = storage;
        }

        /** Starts with the state after this entry. Default: the oldest state. */
        public Builder from(long index) {
            from = Moment.ofIndex(index);
            return this;
        }

        /** Starts with the state at this log time. */
        public Builder from(Instant time) {
            from = Moment.ofTime(time.toEpochMilli());
            return this;
        }

        /** Ends after this entry. Default: the end of the log. */
        public Builder until(long index) {
            until = Moment.ofIndex(index);
            return this;
        }

        /** Ends with the state at this log time. */
        public Builder until(Instant time) {
            until = Moment.ofTime(time.toEpochMilli());
            return this;
        }

        /**
         * Selects a history of an archive, by the id that {@code consenso verify-backup} shows. By default, it is the one that
         * the group had at the time of {@code from} or {@code until}, or else the newest.
         *
         * @throws IllegalStateException if the source is not an archive
         */
        public Builder history(String id) {
            if (storage != null) {
                throw new IllegalStateException("only an archive has several histories");
            }
            history = Optional.of(id);
            return this;
        }

        /** Goes on after an outcome that differs from the recorded one, for example to see what a corrected build would do. */
        public Builder ignoringSeals() {
            checksSeals = false;
            return this;
        }

        /** Sets an existing directory with room for twice the state. Default: {@code java.io.tmpdir}. */
        public Builder temporaryDirectory(Path directory) {
            temporary = Objects.requireNonNull(directory);
            return this;
        }

        /**
         * Starts a replay with a new, empty state machine of any style. For plain bytes, pass {@code Schema.of(Codec.BYTES,
         * Codec.BYTES)}.
         *
         * @throws IOException if the source is missing or damaged
         * @throws IllegalArgumentException if the source lacks the first moment, or this build cannot use its snapshot
         */
        public <C, Q, R, E> LogReplay<C, Q, R, E> start(Schema<C, Q, R, E> schema, ReplicatedState machine)
                throws IOException {
            Objects.requireNonNull(schema);
            Objects.requireNonNull(machine);
            ArchiveStore opened = location == null ? null : ArchiveStore.open(location);
            Closeable owned = opened == null ? () -> {} : opened;
            try {
                RecordedHistory recorded = storage != null
                        ? new StoredHistory(storage, group)
                        : new Archive(opened != null ? opened : Objects.requireNonNull(store))
                                .history(group, history, from != null && from.isTime() ? from : until);
                return new LogReplay<>(
                        Replayer.start(recorded, machine, from, until, checksSeals, temporary), schema, machine, owned);
            } catch (Throwable t) {
                try (owned) {
                    throw t;
                }
            }
        }
    }

    /**
     * One call of the state machine. Immutable. Its methods decode when they are called, and throw what the codec throws.
     *
     * @param <C> the commands
     * @param <R> the replies
     * @param <E> the events
     */
    public static final class Step<C, R, E> {
        private final RecordedCall call;
        private final Schema<C, ?, R, E> schema;
        private final ReplicatedState machine;

        private Step(RecordedCall call, Schema<C, ?, R, E> schema, ReplicatedState machine) {
            this.call = call;
            this.schema = schema;
            this.machine = machine;
        }

        /** Returns the log entry, which several steps can share. */
        public long index() {
            return call.index();
        }

        /** Returns the log time. */
        public Instant time() {
            return Instant.ofEpochMilli(call.timeMillis());
        }

        /** Returns the version of the application after this step. */
        public int version() {
            return call.version();
        }

        /** Returns {@code apply}, {@code sessionExpired}, {@code versionRaised} or {@code historyBegan}. */
        public String method() {
            return call.method();
        }

        /** Returns the command of a caller or a timer. Empty unless the method is {@code apply}. */
        public Optional<C> command() {
            return call.command().map(command -> schema.commands().decode(command.payload()));
        }

        /** Returns the command as bytes, with its session and its place in the entry. */
        public Optional<Command> encodedCommand() {
            return call.command();
        }

        /** Returns the name of the timer that has fired the command, if one has. */
        public Optional<String> firedTimer() {
            return call.firedTimer();
        }

        /** Returns the reply to a command that was not rejected. */
        public Optional<R> reply() {
            return call.reply().map(schema.replies()::decode);
        }

        /** Returns the message of the rejection, if the state machine has thrown. */
        public Optional<String> rejection() {
            return call.rejection();
        }

        /** Returns the emitted events in their order. */
        public List<E> events() {
            return call.events().stream().map(schema.events()::decode).toList();
        }

        /** Returns the timers that were set, by name. A cancelled one is empty. */
        public Map<String, Optional<WaitingTimer>> timers() {
            return call.timers();
        }

        /**
         * Returns the last value that this step has written to each row of a {@code Table}. A deleted row is empty. The rows of
         * a migration are missing, and those of a deleted range may be; {@link LogReplay#writesTo} finds both.
         */
        public <K, V> Map<K, Optional<V>> rows(NamedTable<K, V> table) {
            TableCodec codec = TableCodec.of(machine);
            Map<K, Optional<V>> rows = new LinkedHashMap<>();
            call.rows().getOrDefault(table.name(), Map.of()).forEach((stored, value) -> {
                K key = codec.keyOf(table, stored);
                rows.put(key, value.map(bytes -> codec.valueOf(table, version(), key, bytes)));
            });
            return rows;
        }

        /** Returns all writes that {@code Effects.digestRow} has got, by table and key. The names for indexes and ranges may change. */
        public Map<String, Map<Bytes, Optional<Bytes>>> encodedRows() {
            return call.rows();
        }

        @Override
        public String toString() {
            return call.describe(schema);
        }
    }

    /** A step, with a value of the state before and after it. */
    public record Change<C, R, E, T>(Step<C, R, E> step, T before, T after) {
        @Override
        public String toString() {
            return step + "\n  before: " + show(before) + "\n  after:  " + show(after);
        }

        private static String show(Object value) {
            return value instanceof Optional<?> row ? row.map(Object::toString).orElse("none") : String.valueOf(value);
        }
    }

    /**
     * The result of a comparison. Immutable.
     *
     * @param <C> the commands
     */
    public static final class Comparison<C> {
        private final Verdict verdict;
        private final long endIndex;
        private final Codec<C> commands;

        private Comparison(Verdict verdict, long endIndex, Codec<C> commands) {
            this.verdict = verdict;
            this.endIndex = endIndex;
            this.commands = commands;
        }

        /** Describes the first difference. Empty if all compared entries have the same outcomes. */
        public Optional<String> difference() {
            return verdict.difference();
        }

        /** Returns the command with the first difference. The seal of a very large entry may not tell which one it is. */
        public Optional<C> command() {
            return verdict.command().map(commands::decode);
        }

        /** Returns the first compared entry. */
        public long firstIndex() {
            return verdict.firstIndex();
        }

        /** Returns the entry at which the difference was found, or else the last compared one. */
        public long lastIndex() {
            return verdict.lastIndex();
        }

        @Override
        public String toString() {
            return difference()
                    .orElse("no difference in the entries " + firstIndex() + " to " + lastIndex()
                            + "; the replay ends with entry " + endIndex);
        }
    }
}
