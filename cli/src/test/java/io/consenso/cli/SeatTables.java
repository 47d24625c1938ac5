// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.Tables;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** A state with each kind of key. Version 2 converts the prices to text, and adds an index. */
final class SeatTables extends RocksStateMachine<String, Bytes, String, Bytes> {
    enum Sale {
        FREE,
        SOLD
    }

    record Seat(String show, int number) {}

    record Every(
            boolean flag,
            byte tiny,
            short small,
            long big,
            double real,
            Seat seat,
            Bytes bytes,
            UUID id,
            Instant time,
            LocalDate day,
            Sale sale) {}

    private static final Codec<String> CUSTOM = Codec.of(
            text -> Bytes.ofUtf8(text).toArray(), bytes -> Bytes.wrap(bytes).toUtf8());
    private static final Table<Seat, String> SEATS = Table.of("seats", Seat.class, CUSTOM);
    private static final TableIndex<Sale, Seat, String> BY_SALE =
            SEATS.index("by-sale", Sale.class, SeatTables::saleOf);
    private static final TableIndex<Sale, Seat, String> LATER = SEATS.index("later", Sale.class, SeatTables::saleOf);
    private static final Table<Every, Long> EVERY = Table.of("every", Every.class, Codec.LONG);
    private static final Table<String, String> BLOBS = Table.of("blobs", CUSTOM, Codec.UTF8);
    private static final Table<Long, String> PRICES = Table.of("prices", Codec.LONG, Codec.LONG)
            .convertedIn(
                    2, Codec.UTF8, (_, price) -> price + "EUR", (_, text) -> Long.parseLong(text.replace("EUR", "")));

    SeatTables() {
        super(Schema.of(Codec.UTF8, Codec.UTF8), List.of(SEATS, EVERY, BLOBS, PRICES), List.of(BY_SALE, LATER));
    }

    private static Sale saleOf(String value) {
        return value.contains("true") ? Sale.SOLD : Sale.FREE;
    }

    /** A blob of 13 bytes stops the migration. */
    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(MigrationStep.index(2, LATER), MigrationStep.convert(2, BLOBS, BLOBS, (_, value) -> {
            if (value.length() == 13) {
                throw new IllegalStateException("unlucky");
            }
            return value;
        }));
    }

    /** A command has a verb, a name and a number. */
    @Override
    protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
        String[] words = command.split(" ", -1);
        String name = words[1];
        int number = Integer.parseInt(words[2]);
        IntStream each = IntStream.range(0, number);
        switch (words[0]) {
            case "open" -> each.forEach(i -> tables.put(SEATS, new Seat(name, i), "{\"sold\":false}"));
            case "sell" -> tables.put(SEATS, new Seat(name, number), "{\"sold\":true}");
            case "cancel" -> tables.deleteRange(SEATS.where(name));
            case "prices" -> each.forEach(i -> tables.put(PRICES, (long) i, name));
            case "blob" -> tables.put(BLOBS, name, "7".repeat(number));
            case "timers" -> each.forEach(i -> context.schedule(name + i, 7_258_118_400_000L, "{\"due\":" + i + "}"));
            case "lease" -> context.scheduleLease(name, number, "end");
            default ->
                tables.put(
                        EVERY,
                        new Every(
                                true,
                                (byte) -1,
                                (short) 2,
                                Long.MIN_VALUE,
                                -0.5,
                                new Seat(name, number),
                                Bytes.of((byte) 0, (byte) -1),
                                new UUID(1, 2),
                                Instant.ofEpochSecond(1, 5),
                                LocalDate.EPOCH,
                                Sale.SOLD),
                        -7L);
        }
        return "";
    }
}
