// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.time.Instant;
import java.util.Optional;

/** Stores documents. It uses the parts of Consenso that need reflection: both codecs for JSON, and a record as a key. */
final class Documents extends RocksStateMachine<Documents.Change, Documents.Key, Documents.Found, Bytes> {
    record Key(String author, int number) {}

    record Document(String text, Instant written, Bytes signature) {}

    sealed interface Change {}

    record Put(Key key, Document document) implements Change {}

    record Found(Optional<Document> document) {}

    static final Schema<Change, Key, Found, Bytes> SCHEMA = Schema.of(
                    Jackson2Codec.of(Change.class), Jackson3Codec.of(Found.class))
            .withQueries(Jackson3Codec.of(Key.class));

    private static final Table<Key, Document> ROWS = Table.of("documents", Key.class, Jackson2Codec.of(Document.class));

    Documents() {
        super(SCHEMA, ROWS);
    }

    /** Returns the document that the command has replaced. */
    @Override
    protected Found apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        Put put = (Put) change;
        Found replaced = new Found(tables.get(ROWS, put.key()));
        tables.put(ROWS, put.key(), put.document());
        return replaced;
    }

    @Override
    protected Found answer(Key key, TableView view) {
        return new Found(view.get(ROWS, key));
    }
}
