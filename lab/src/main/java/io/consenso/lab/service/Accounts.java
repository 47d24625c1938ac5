// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;

/** The measured application, written as the manual recommends. An account has about 200 bytes of JSON. */
final class Accounts extends RocksStateMachine<Accounts.Change, Accounts.Get, Accounts.Answer, Accounts.Moved> {
    record Account(String owner, String email, String city, long balance, long version, String note) implements Answer {
        Account with(long newBalance, String newNote) {
            return new Account(owner, email, city, newBalance, version + 1, newNote);
        }
    }

    sealed interface Change {}

    record Open(int first, int count, boolean indexed) implements Change {}

    /** Reads accounts. It is a command, so that it fills the row cache of every replica. */
    record Read(int first, int count, boolean indexed) implements Change {}

    record Update(String id, String note) implements Change {}

    record Transfer(String from, String to, long amount) implements Change {}

    /** A transfer with an idempotency key and an event, in a table with an index. */
    record Payment(String key, String from, String to, long amount) implements Change {}

    record Get(String id) {}

    sealed interface Answer {}

    record Done(long version) implements Answer {}

    record Moved(String from, String to, long amount) {}

    static final Schema<Change, Get, Answer, Moved> SCHEMA = Schema.of(
                    Jackson2Codec.of(Change.class), Jackson2Codec.of(Answer.class))
            .withQueries(Jackson2Codec.of(Get.class))
            .withEvents(Jackson2Codec.of(Moved.class));

    private static final Table<String, Account> PLAIN =
            Table.of("plain", String.class, Jackson2Codec.of(Account.class));
    private static final Table<String, Account> INDEXED =
            Table.of("indexed", String.class, Jackson2Codec.of(Account.class));
    private static final TableIndex<Long, String, Account> BY_BALANCE =
            INDEXED.index("by-balance", Long.class, Account::balance);
    private static final int NOTE_LENGTH = 80;
    private static final List<String> WORDS = words();

    private final LongAccumulator longestPause = new LongAccumulator(Math::max, 0);
    private final AtomicLong applied = new AtomicLong();
    private volatile long lastApplyNanos;

    Accounts() {
        super(SCHEMA, List.of(PLAIN, INDEXED), List.of(BY_BALANCE));
    }

    private static List<String> words() {
        Random random = new Random(1);
        return Stream.generate(() -> random.ints(4 + random.nextInt(7), 'a', 'z' + 1)
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString())
                .limit(4_096)
                .toList();
    }

    static String id(int number) {
        return "user" + (10_000_000 + number);
    }

    static String note(SplittableRandom random) {
        StringBuilder note = new StringBuilder();
        while (note.length() < NOTE_LENGTH) {
            note.append(word(random)).append(' ');
        }
        return note.substring(0, NOTE_LENGTH);
    }

    private static String word(SplittableRandom random) {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    /** Has no annotation, because this class also runs with builds that lack the method. */
    @SuppressWarnings("MissingOverride")
    protected Optional<String> idempotencyKey(Change change, int version) {
        return change instanceof Payment payment ? Optional.of(payment.key()) : Optional.empty();
    }

    /** Has no annotation, like {@link #idempotencyKey}. */
    @SuppressWarnings("MissingOverride")
    protected void prefetch(Change change, TablePrefetcher rows) {
        switch (change) {
            case Transfer transfer -> {
                rows.get(PLAIN, transfer.from());
                rows.get(PLAIN, transfer.to());
            }
            case Payment payment -> {
                rows.get(INDEXED, payment.from());
                rows.get(INDEXED, payment.to());
            }
            case Update update -> rows.get(PLAIN, update.id());
            case Open _, Read _ -> {}
        }
    }

    @Override
    protected Answer apply(Change change, Tables tables, CommandContext<Change, Moved> context) {
        long now = System.nanoTime();
        longestPause.accumulate(now - lastApplyNanos);
        lastApplyNanos = now;
        applied.incrementAndGet();
        return switch (change) {
            case Transfer transfer -> move(tables, PLAIN, transfer.from(), transfer.to(), transfer.amount());
            case Payment payment -> {
                context.emit(new Moved(payment.from(), payment.to(), payment.amount()));
                yield move(tables, INDEXED, payment.from(), payment.to(), payment.amount());
            }
            case Update update -> {
                Account account = tables.get(PLAIN, update.id()).orElseThrow();
                tables.put(PLAIN, update.id(), account.with(account.balance(), update.note()));
                yield new Done(account.version() + 1);
            }
            case Read read -> {
                for (int number = read.first(); number < read.first() + read.count(); number++) {
                    Account _ = tables.get(read.indexed() ? INDEXED : PLAIN, id(number))
                            .orElseThrow();
                }
                yield new Done(1);
            }
            case Open open -> {
                openAccounts(open, tables);
                yield new Done(1);
            }
        };
    }

    private static Done move(Tables tables, Table<String, Account> table, String fromId, String toId, long amount) {
        Account from = tables.get(table, fromId).orElseThrow();
        Account to = tables.get(table, toId).orElseThrow();
        tables.put(table, fromId, from.with(from.balance() - amount, from.note()));
        tables.put(table, toId, to.with(to.balance() + amount, to.note()));
        return new Done(from.version() + 1);
    }

    private static void openAccounts(Open open, Tables tables) {
        SplittableRandom random = new SplittableRandom(open.first());
        for (int number = open.first(); number < open.first() + open.count(); number++) {
            String given = word(random);
            String family = word(random);
            var account = new Account(
                    given + " " + family,
                    given + "." + family + "@example.com",
                    WORDS.get(number % 200),
                    1_000_000 + random.nextInt(100_000),
                    1,
                    note(random));
            tables.put(open.indexed() ? INDEXED : PLAIN, id(number), account);
        }
    }

    @Override
    protected Answer answer(Get get, TableView view) {
        return view.get(PLAIN, get.id()).orElseThrow();
    }

    /** Returns how many commands this object has applied. */
    long applied() {
        return applied.get();
    }

    /** Returns the longest time between two commands since the last call. */
    long takeLongestPauseNanos() {
        lastApplyNanos = System.nanoTime();
        return longestPause.getThenReset();
    }
}
