// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A state in RocksDB with ordered keys, JSON, timers, events, and a migration that adds an index and a table. The released
 * builds run this class to write the samples, so its replies and its tables must not change.
 */
final class Parcels extends RocksStateMachine<Parcels.Change, String, String, String> {
    static final String GROUP = "parcels";

    /** The group whose state has only timers and events, in the heap. */
    static final String HEAP_GROUP = "heap";

    /** The city whose rows come last, and which {@link Build#STUCK} cannot convert. */
    static final String LAST_CITY = "Zurich";

    /** Asks for all rows in each of their orders. The answer is the same before and after the migration. */
    static final String ROWS = "rows";

    /** Asks for the number of events. */
    static final String EVENTS = "events";

    /** Asks for the number of {@link Ring} commands. */
    static final String RINGS = "rings";

    /** Asks for the number of rows that {@link Build#STUCK} has converted. */
    static final String CONVERTED_EARLY = "converted early";

    enum Build {
        CORRECT,

        /** Its migration stops at {@link #LAST_CITY}. */
        STUCK,

        /** Gives the same replies and events, but writes other rows. */
        DIFFERING
    }

    /** Each command except {@link Ring} emits its reply as an event. */
    sealed interface Change {}

    record Ship(Key key, String code, int grams) implements Change {}

    record Purge(String city) implements Change {}

    /** Sets a timer that applies {@link Ring}. */
    record Remind(String name, long delayMillis, boolean isLease) implements Change {}

    record Cancel(String name) implements Change {}

    record Ring() implements Change {}

    record Key(String city, Instant day, long number) {}

    record OldParcel(String code, int grams) {
        Parcel converted(boolean isEarly) {
            return new Parcel(code, BigDecimal.valueOf(grams, 3), isEarly);
        }
    }

    record Parcel(String code, BigDecimal kilos, boolean isConvertedEarly) {}

    static final Schema<Change, String, String, String> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Codec.UTF8)
            .withQueries(Codec.UTF8)
            .withEvents(Codec.UTF8);

    private static final Table<Key, OldParcel> OLD = Table.of("parcels", Key.class, Jackson2Codec.of(OldParcel.class));
    private static final Table<Key, Parcel> PARCELS = Table.of("parcels", Key.class, Jackson2Codec.of(Parcel.class));
    private static final TableIndex<String, Key, Parcel> BY_CODE =
            PARCELS.index("by-code", String.class, Parcel::code).unique();
    private static final Table<String, String> CITIES = Table.of("cities", Codec.UTF8, Codec.UTF8);
    private static final Table<String, Long> COUNTERS = Table.of("counters", Codec.UTF8, Codec.LONG);

    private final Build build;

    private Parcels(Build build) {
        super(SCHEMA, List.of(PARCELS, CITIES, COUNTERS), List.of(BY_CODE));
        this.build = build;
    }

    /** Returns an empty state for the group. */
    static ReplicatedState of(String group, Build build) {
        return group.equals(HEAP_GROUP) ? new InHeap() : new Parcels(build);
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(
                MigrationStep.convert(2, OLD, PARCELS, this::convert),
                MigrationStep.index(2, BY_CODE),
                MigrationStep.fill(2, OLD, CITIES, (key, old) -> Map.of(old.code(), key.city())));
    }

    private Parcel convert(Key key, OldParcel old) {
        if (build == Build.STUCK && key.city().equals(LAST_CITY)) {
            throw new IllegalStateException("this build cannot convert " + key);
        }
        return old.converted(build == Build.STUCK);
    }

    @Override
    protected String apply(Change change, Tables tables, CommandContext<Change, String> context) {
        if (change instanceof Ship ship) {
            store(ship.key(), new OldParcel(ship.code(), build == Build.DIFFERING ? 1 : ship.grams()), tables);
        } else if (change instanceof Purge purge) {
            purge(purge.city(), tables);
        }
        String counter = change instanceof Ring ? RINGS : EVENTS;
        tables.put(COUNTERS, counter, tables.get(COUNTERS, counter).orElse(0L) + 1);
        return applyEffects(change, context);
    }

    private static void store(Key key, OldParcel parcel, Tables tables) {
        if (tables.version() < 2) {
            tables.put(OLD, key, parcel);
        } else {
            tables.put(PARCELS, key, parcel.converted(false));
            tables.put(CITIES, parcel.code(), key.city());
        }
    }

    private static void purge(String city, Tables tables) {
        if (tables.version() < 2) {
            tables.deleteRange(OLD.where(city));
        } else {
            tables.scan(PARCELS.where(city))
                    .toList()
                    .forEach(row -> tables.delete(CITIES, row.getValue().code()));
            tables.deleteRange(PARCELS.where(city));
        }
    }

    private static String applyEffects(Change change, CommandContext<Change, String> context) {
        String reply = change + " at " + context.timeMillis();
        if (change instanceof Ring) {
            return reply;
        } else if (change instanceof Remind remind && remind.isLease()) {
            context.scheduleLease(remind.name(), remind.delayMillis(), new Ring());
        } else if (change instanceof Remind remind) {
            context.schedule(remind.name(), context.timeMillis() + remind.delayMillis(), new Ring());
        } else if (change instanceof Cancel cancel) {
            reply += ", " + context.cancel(cancel.name());
        }
        context.emit(reply);
        return reply;
    }

    @Override
    protected String answer(String query, TableView view) {
        return switch (query) {
            case ROWS -> rows(view).collect(Collectors.joining("\n"));
            case CONVERTED_EARLY ->
                Long.toString(view.scan(PARCELS.all())
                        .filter(row -> row.getValue().isConvertedEarly())
                        .count());
            default -> view.get(COUNTERS, query).orElse(0L).toString();
        };
    }

    private static Stream<String> rows(TableView view) {
        boolean isOld = view.version() < 2;
        List<Map.Entry<Key, Parcel>> byKey = isOld
                ? view.scan(OLD.all())
                        .map(row -> Map.entry(row.getKey(), row.getValue().converted(false)))
                        .toList()
                : view.scan(PARCELS.all()).toList();
        List<Map.Entry<Key, Parcel>> byCode = isOld
                ? byKey.stream()
                        .sorted(Comparator.comparing(row -> row.getValue().code()))
                        .toList()
                : view.scan(BY_CODE.all()).toList();
        Stream<String> cities = isOld
                ? byCode.stream()
                        .map(row ->
                                row.getValue().code() + " in " + row.getKey().city())
                : view.scan(CITIES.all()).map(row -> row.getKey() + " in " + row.getValue());
        return Stream.concat(Stream.concat(byKey.stream(), byCode.stream()).map(Parcels::line), cities);
    }

    private static String line(Map.Entry<Key, Parcel> row) {
        return row.getKey() + ": " + row.getValue().code() + ", "
                + row.getValue().kilos() + " kg";
    }

    private static final class InHeap extends TypedStateMachine<Change, String, String, String> {
        private long events;
        private long rings;

        InHeap() {
            super(SCHEMA);
        }

        @Override
        protected String apply(Change change, CommandContext<Change, String> context) {
            if (change instanceof Ring) {
                rings++;
            } else {
                events++;
            }
            return applyEffects(change, context);
        }

        @Override
        protected String answer(String query) {
            return query.equals(ROWS) ? "" : Long.toString(query.equals(RINGS) ? rings : events);
        }

        @Override
        public Snapshot snapshot() {
            List<Bytes> counts = List.of(Bytes.ofLong(events), Bytes.ofLong(rings));
            return out -> {
                for (Bytes count : counts) {
                    count.writeTo(out);
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            events = data.readLong();
            rings = data.readLong();
        }
    }
}
