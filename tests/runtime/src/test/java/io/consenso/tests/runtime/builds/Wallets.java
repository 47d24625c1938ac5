// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.builds;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.TypedStateMachine;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableLoader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.trial.ApplicationBuild;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A small application in several builds, in the heap and in RocksDB. A query returns the cents in a wallet. */
final class Wallets {
    static final Schema<Order, String, Long, String> SCHEMA = schema(Change.NONE);
    static final Table<String, Long> EUROS = Table.of("euros", Codec.UTF8, amounts(""));
    static final Table<String, Long> CENTS = Table.of("cents", Codec.UTF8, Codec.LONG);
    static final Table<String, Long> COUNTS = Table.of("counts", Codec.UTF8, Codec.LONG);
    static final long DELAY_MILLIS = 700;

    private Wallets() {}

    /** What an order does. */
    enum Verb {
        DEPOSIT,
        /** Deposits after a delay. */
        LATER,
        CANCEL,
        /** Deposits, sets a timer and then throws. */
        FAIL,
        /** Deposits cents. Needs version 2. */
        TIP
    }

    record Order(Verb verb, String wallet, long amount) {}

    /** Where the state is. */
    enum Home {
        HEAP,
        ROCKSDB;

        ApplicationBuild<StateMachine> build(int version, Change change) {
            return ApplicationBuild.of(version, () -> this == HEAP ? new InHeap(change) : new InRocks(change));
        }
    }

    static Order deposit(String wallet, long euros) {
        return new Order(Verb.DEPOSIT, wallet, euros);
    }

    static Schema<Order, String, Long, String> schema(Change change) {
        String deposit = change == Change.RENAMED_COMMAND ? "PAY_IN" : "DEPOSIT";
        Codec<Order> orders = Codec.of(
                order -> Bytes.ofUtf8((order.verb() == Verb.DEPOSIT
                                        ? deposit
                                        : order.verb().name()) + " " + order.wallet() + " " + order.amount())
                        .toArray(),
                bytes -> {
                    String[] words = Bytes.wrap(bytes).toUtf8().split(" ", -1);
                    Verb verb = words[0].equals(deposit) ? Verb.DEPOSIT : Verb.valueOf(words[0]);
                    if ((verb == Verb.DEPOSIT && !words[0].equals(deposit))
                            || (verb == Verb.TIP && !change.hasCents())) {
                        throw new IOException("unknown type " + words[0]);
                    }
                    return new Order(verb, words[1], Long.parseLong(words[2]));
                });
        return Schema.of(orders, Codec.LONG).withQueries(Codec.UTF8).withEvents(Codec.UTF8);
    }

    private static Codec<Long> amounts(String furtherField) {
        return Codec.of(
                amount -> Bytes.ofUtf8("{amount:" + amount + furtherField + "}").toArray(),
                bytes -> Long.valueOf(Bytes.wrap(bytes).toUtf8().replaceAll("\\D", "")));
    }

    /** Adds cents to a wallet, and returns how many deposits there have been. */
    private interface Deposits {
        long add(String wallet, long cents);
    }

    private static long execute(
            Change change, int version, Order order, CommandContext<Order, String> context, Deposits deposits) {
        if (change == Change.BAD_JSON) {
            throw new UncheckedIOException(new IOException("no JSON: " + order.wallet()));
        } else if (order.verb() == Verb.TIP && version < 2) {
            throw new ConsensusException.Rejected("tips need version 2");
        } else if (order.verb() == Verb.CANCEL) {
            return context.cancel(order.wallet()) ? 1 : 0;
        }
        if (order.verb() == Verb.LATER || order.verb() == Verb.FAIL) {
            long atMillis = context.timeMillis() + DELAY_MILLIS + (change == Change.LATER_TIMER ? 1 : 0);
            context.schedule(order.wallet(), atMillis, deposit(order.wallet(), order.amount()));
        }
        if (order.verb() == Verb.LATER) {
            return 0;
        }
        long count = deposits.add(order.wallet(), order.verb() == Verb.TIP ? order.amount() : 100 * order.amount());
        context.emit(order.wallet() + " got " + order.amount());
        if (order.verb() == Verb.FAIL) {
            throw new ConsensusException.Rejected(change.hasCents() ? "refused" : "failed");
        }
        return count;
    }

    private static void grantBonus(Effects effects, long wallets) {
        effects.emit(Bytes.ofUtf8("converted " + wallets));
        effects.schedule("bonus", 0, SCHEMA.commands().encode(deposit("lucky", 1)));
        for (int i = 0; i < 3; i++) {
            if (effects.cancel("w" + i)) {
                effects.emit(Bytes.ofUtf8("cancelled w" + i));
            }
        }
    }

    private static void mayFailQuery(Change change) {
        if (change == Change.FAILING_QUERY) {
            throw new IllegalStateException("no index");
        }
    }

    static final class InRocks extends RocksStateMachine<Order, String, Long, String> {
        private final Change change;
        private final Table<String, Long> euros;

        InRocks(Change change) {
            super(Wallets.schema(change), EUROS, CENTS, COUNTS);
            this.change = change;
            euros = change == Change.NULLABLE_FIELD ? Table.of("euros", Codec.UTF8, amounts(",note:null")) : EUROS;
        }

        @Override
        protected long memoryBytes() {
            return 2 << 20;
        }

        @Override
        protected Long apply(Order order, Tables tables, CommandContext<Order, String> context) {
            return execute(change, tables.version(), order, context, (wallet, cents) -> {
                boolean hasCents = change.hasCents() && tables.version() >= 2;
                Table<String, Long> table = hasCents ? CENTS : euros;
                long count = tables.get(COUNTS, "deposits").orElse(0L) + 1;
                long sum = tables.get(table, wallet).orElse(0L) + (hasCents ? cents : cents / 100);
                if (change == Change.TIMER_WRITES_MORE && context.command().session() == 0) {
                    tables.put(COUNTS, "late", count);
                }
                if (change == Change.SWAPPED_PUTS) {
                    tables.put(COUNTS, "deposits", count);
                    tables.put(table, wallet, sum);
                } else {
                    tables.put(table, wallet, sum);
                    tables.put(COUNTS, "deposits", count);
                }
                return count;
            });
        }

        @Override
        protected Long answer(String wallet, TableView view) {
            mayFailQuery(change);
            return change.hasCents() && view.version() >= 2
                    ? view.get(CENTS, wallet).orElse(0L)
                    : 100 * view.get(euros, wallet).orElse(0L);
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            MigrationStep fill = MigrationStep.fill(2, EUROS, CENTS, (wallet, amount) -> {
                if (change == Change.STUCK_MIGRATION) {
                    throw new IllegalStateException("no rate");
                }
                return Map.of(wallet, 100 * amount);
            });
            return change.migrates() ? List.of(fill, MigrationStep.drop(2, EUROS)) : List.of();
        }

        @Override
        public int directoriesFrom() {
            return change == Change.MOVED_TO_DISK ? 2 : 1;
        }

        @Override
        protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
            String[] words = Bytes.readFrom(in).toUtf8().split(" ", -1);
            tables.put(COUNTS, "deposits", Long.valueOf(words[0]));
            for (int i = 1; i < words.length; i += 2) {
                tables.put(EUROS, words[i], Long.valueOf(words[i + 1]));
            }
        }

        @Override
        protected void writeSnapshot(TableView view, OutputStream out) throws IOException {
            StringBuilder text =
                    new StringBuilder().append(view.get(COUNTS, "deposits").orElse(0L));
            view.scan(EUROS.all())
                    .forEach(row ->
                            text.append(' ').append(row.getKey()).append(' ').append(row.getValue()));
            Bytes.ofUtf8(text.toString()).writeTo(out);
        }

        @Override
        protected void versionRaised(int raised, Tables tables) {
            if (!change.hasCents() || tables.version() >= 2 || change == Change.NO_CONVERSION) {
                return;
            }
            if (change == Change.BONUS) {
                grantBonus(effects(), tables.scan(EUROS.all()).count());
            }
            for (Map.Entry<String, Long> row : tables.scan(EUROS.all()).toList()) {
                tables.put(CENTS, row.getKey(), 100 * row.getValue());
                tables.delete(EUROS, row.getKey());
            }
            Table<String, Bytes> raw = Table.of("cents", Codec.UTF8, Codec.BYTES);
            if (change == Change.UNREADABLE_CENTS) {
                tables.put(raw, "nobody", Bytes.ofUtf8("?"));
            } else if (change == Change.LARGE_CONVERSION) {
                tables.put(raw, "everybody", Bytes.wrap(new byte[Tables.COMMAND_BYTES_MAX]));
            }
        }
    }

    static final class InHeap extends TypedStateMachine<Order, String, Long, String> {
        private final Change change;
        private final Map<String, Long> amounts = new TreeMap<>();
        private long count;
        private int version = 1;

        InHeap(Change change) {
            super(Wallets.schema(change));
            this.change = change;
        }

        private long centsPerUnit() {
            return change.hasCents() && version >= 2 ? 1 : 100;
        }

        @Override
        protected Long apply(Order order, CommandContext<Order, String> context) {
            return execute(change, version, order, context, (wallet, cents) -> {
                // Nothing undoes a change in the heap.
                if (order.verb() != Verb.FAIL) {
                    amounts.merge(wallet, cents / centsPerUnit(), Long::sum);
                    count++;
                }
                return count;
            });
        }

        @Override
        protected Long answer(String wallet) {
            mayFailQuery(change);
            return centsPerUnit() * amounts.getOrDefault(wallet, 0L);
        }

        @Override
        public void versionRaised(int raised) {
            if (change == Change.LARGE_CONVERSION) {
                throw new IllegalStateException("too many wallets");
            } else if ((change == Change.CENTS || change == Change.BONUS) && version < 2) {
                amounts.replaceAll((_, euros) -> 100 * euros);
            }
            if (change == Change.BONUS && version < 2) {
                grantBonus(effects(), amounts.size());
            }
            version = raised;
        }

        @Override
        public Snapshot snapshot() {
            StringBuilder text = new StringBuilder(change == Change.EARLY_SNAPSHOT ? "#" : "").append(count);
            amounts.forEach((wallet, amount) ->
                    text.append(' ').append(wallet).append(' ').append(amount));
            return Bytes.ofUtf8(text.toString())::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            if (change == Change.NEW_SNAPSHOT) {
                throw new IOException("unknown format");
            }
            String[] words = Bytes.readFrom(in).toUtf8().split(" ", -1);
            String first = change == Change.EARLY_SNAPSHOT ? words[0].replace("#", "") : words[0];
            count = change == Change.FORGETFUL_RESTORE ? 0 : Long.parseLong(first);
            amounts.clear();
            for (int i = 1; i < words.length; i += 2) {
                amounts.put(words[i], Long.valueOf(words[i + 1]));
            }
        }
    }
}
