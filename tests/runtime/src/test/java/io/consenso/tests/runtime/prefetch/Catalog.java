// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.prefetch;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Articles that each fill a block of RocksDB. An article has a code, a shelf and a successor. A command is a verb, the number
 * of an article, and perhaps an idempotency key. Versions 2 to {@link #LAST_VERSION} each replace the table and its indexes.
 */
final class Catalog extends RocksStateMachine<String, Bytes, String, Bytes> {
    static final int LAST_VERSION = 4;
    static final Schema<String, Bytes, String, Bytes> SCHEMA = Schema.of(Codec.UTF8, Codec.UTF8);
    static final Table<Long, String> ARTICLES = Table.of("articles", Long.class, Codec.UTF8);
    static final TableIndex<String, Long, String> BY_CODE =
            ARTICLES.index("by-code", String.class, (id, _) -> code(id)).unique();
    static final TableIndex<String, Long, String> BY_SHELF =
            ARTICLES.index("by-shelf", String.class, (id, _) -> code(id / 3));

    /** Runs in place of {@link #prefetch}. */
    volatile BiConsumer<String, TablePrefetcher> hint = Catalog::nameRows;

    long memoryBytes = 64 << 20;

    volatile Consumer<String> onApply = _ -> {};
    volatile Consumer<String> onKey = _ -> {};

    Catalog() {
        super(SCHEMA, List.of(ARTICLES), List.of(BY_CODE, BY_SHELF));
    }

    /** Long, so that the entries of indexes and the names of timers fill many blocks too. */
    private static String code(long id) {
        return id + "-".repeat(500);
    }

    private static long successorOf(String article) {
        return Long.parseLong(article.substring(0, article.indexOf(' ')));
    }

    /** Names exactly what {@link #apply} reads. */
    static void nameRows(String command, TablePrefetcher rows) {
        String[] words = command.split(" ", -1);
        long id = Long.parseLong(words[1]);
        switch (words[0]) {
            case "get", "add" -> rows.get(ARTICLES, id);
            case "follow" -> rows.get(ARTICLES, id, article -> rows.get(ARTICLES, successorOf(article)));
            case "code" -> rows.get(BY_CODE, code(id), article -> rows.get(ARTICLES, successorOf(article)));
            case "first" -> rows.get(BY_SHELF, code(id / 3));
            case "shelf" -> rows.scan(BY_SHELF.where(code(id / 3)), 10);
            case "page" -> rows.scan(ARTICLES.all().from(id), 9);
            case "range" ->
                rows.scan(
                        ARTICLES.all().from(id).until(id + 2), 10, article -> rows.get(ARTICLES, successorOf(article)));
            case "remind", "soon", "lease", "cancel" -> rows.timer(code(id));
            default -> {}
        }
    }

    @Override
    protected void prefetch(String command, TablePrefetcher rows) {
        hint.accept(command, rows);
    }

    @Override
    protected Optional<String> idempotencyKey(String command, int version) {
        onKey.accept(command);
        String[] words = command.split(" ", -1);
        if (words[0].equals("keyless")) {
            throw new Rejected("NO_KEY", "the key is missing");
        }
        return words.length > 2 ? Optional.of(words[2] + "-".repeat(500)) : Optional.empty();
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
        onApply.accept(command);
        String[] words = command.split(" ", -1);
        long id = Long.parseLong(words[1]);
        switch (words[0]) {
            case "add" ->
                tables.put(ARTICLES, id, (id ^ 512) + " " + context.random().nextLong() + "x".repeat(4_096));
            case "large" -> tables.put(ARTICLES, id, "x".repeat(100_000));
            case "remind" ->
                context.schedule(code(id), context.timeMillis() / 60_000 * 60_000 + 120_000, "follow " + id);
            case "soon" -> context.schedule(code(id), context.timeMillis() + 300, "follow " + id);
            case "lease" -> context.scheduleLease(code(id), 120_000, "follow " + id);
            case "cancel" -> {
                return String.valueOf(context.cancel(code(id)));
            }
            default -> {
                return String.valueOf(read(words[0], id, tables).hashCode());
            }
        }
        return "done";
    }

    private static List<?> read(String verb, long id, Tables tables) {
        return switch (verb) {
            case "get" -> List.of(tables.get(ARTICLES, id).orElseThrow(() -> new Rejected("no such article")));
            case "follow" ->
                tables.get(ARTICLES, id).flatMap(article -> tables.get(ARTICLES, successorOf(article))).stream()
                        .toList();
            case "code" ->
                tables.get(BY_CODE, code(id)).flatMap(article -> tables.get(ARTICLES, successorOf(article))).stream()
                        .toList();
            case "first" -> tables.get(BY_SHELF, code(id / 3)).stream().toList();
            case "shelf" -> tables.scan(BY_SHELF.where(code(id / 3))).toList();
            case "page" -> tables.page(ARTICLES.all().from(id), 8, null).rows();
            case "range" ->
                tables.scan(ARTICLES.all().from(id).until(id + 2))
                        .map(row -> tables.get(ARTICLES, successorOf(row.getValue())))
                        .toList();
            default -> List.of();
        };
    }

    /** A cache of its own is empty after each start. */
    @Override
    protected long memoryBytes() {
        return memoryBytes;
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(2, 3, LAST_VERSION).stream()
                .map(version -> MigrationStep.convert(version, ARTICLES, ARTICLES, (_, article) -> article + version))
                .toList();
    }

    /** Returns all rows that the replicas compare. */
    static Bytes rowsOf(TableView view) {
        var rows = new ByteArrayOutputStream();
        try {
            view.writeTo(rows);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(rows.toByteArray());
    }
}
