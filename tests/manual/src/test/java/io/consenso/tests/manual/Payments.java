// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps payments in the heap. The legacy encoding turns a fee of 0 into the default of 150. */
final class Payments implements StateMachine {
    /** Has a default, like a data class of Kotlin. */
    record Pay(long fee) {
        @JsonCreator
        static Pay of(@JsonProperty("fee") @Nullable Long fee) {
            return new Pay(fee == null ? 150 : fee);
        }
    }

    /** Counts the commands in the row of {@link #FREE}, and replies with what its ranges contain. */
    static final class Counts extends RocksStateMachine<Bytes, Bytes, String, Bytes> {
        private static final Table<Pay, Long> ROWS = Table.of("rows", PAY, Codec.LONG);

        Counts() {
            super(Schema.of(Codec.BYTES, Codec.UTF8), ROWS);
        }

        @Override
        protected String apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            tables.put(ROWS, FREE, tables.get(ROWS, FREE).orElse(0L) + 1);
            return Stream.of(ROWS.all().until(FREE), ROWS.all().from(FREE))
                    .map(range -> tables.scan(range).map(Map.Entry::getValue).toList())
                    .toList()
                    .toString();
        }
    }

    static final Codec<Pay> PAY = Jackson3Codec.of(Pay.class);
    static final Pay FREE = new Pay(0);
    private static final Codec<Pay[]> ALL = Jackson3Codec.of(Pay[].class);

    private final List<Pay> all = new ArrayList<>();

    @Override
    public Bytes apply(Command command) {
        all.add(
                switch (command.payload().toUtf8()) {
                    case "compute" -> FREE;
                    case "encode" -> PAY.decode(PAY.encode(FREE));
                    default -> PAY.decode(command.payload());
                });
        return query(Bytes.EMPTY);
    }

    /** Returns the fees of all payments. */
    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofUtf8(all.stream().map(Pay::fee).toList().toString());
    }

    @Override
    public Snapshot snapshot() {
        Pay[] captured = all.toArray(Pay[]::new);
        return out -> ALL.encode(captured).writeTo(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        all.clear();
        all.addAll(List.of(ALL.decode(Bytes.readFrom(in))));
    }
}
