// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs the code of a test as a command or a query. */
class ScriptedMachine extends RocksStateMachine<String, String, String, Bytes> {
    static final Table<String, String> A = Table.of("a", Codec.UTF8, Codec.UTF8);
    static final Table<Bytes, Bytes> B = Table.of("b", Codec.BYTES, Codec.BYTES);

    /** The reply that has no encoding. */
    static final String UNENCODABLE = "unencodable";

    private static final Codec<String> REPLIES = Codec.of(
            reply -> {
                if (reply.equals(UNENCODABLE)) {
                    throw new IOException(reply);
                }
                return Bytes.ofUtf8(reply).toArray();
            },
            bytes -> Bytes.wrap(bytes).toUtf8());

    Consumer<Tables> command = _ -> {};
    Function<TableView, String> query = _ -> "";

    ScriptedMachine(Table<?, ?>... tables) {
        this(List.of(tables), List.of());
    }

    ScriptedMachine(List<Table<?, ?>> tables, List<TableIndex<?, ?, ?>> indexes) {
        super(Schema.of(Codec.UTF8, REPLIES).withQueries(Codec.UTF8), tables, indexes);
    }

    @Override
    protected String apply(String reply, Tables tables, CommandContext<String, Bytes> context) {
        command.accept(tables);
        return reply;
    }

    @Override
    protected String answer(String ignored, TableView view) {
        return query.apply(view);
    }

    MigratingState migrating() {
        return feature(MigratingState.class).orElseThrow();
    }

    void run(Consumer<Tables> code) {
        run("", code);
    }

    void run(String reply, Consumer<Tables> code) {
        command = code;
        apply(new Command(1, 0, 0, 0, Bytes.ofUtf8(reply)));
        entryApplied();
    }

    /** Returns the rows of {@link #A} as text. */
    String rows() {
        query = ScriptedMachine::rows;
        return query(Bytes.EMPTY).toUtf8();
    }

    static String rows(TableReader tables) {
        return tables.scan(A.all()).map(Object::toString).collect(Collectors.joining(" "));
    }

    byte[] canonical() throws IOException {
        var out = new ByteArrayOutputStream();
        StateView view = view(1);
        assertThat(view.writeTo(out)).isTrue();
        view.release();
        return out.toByteArray();
    }
}
