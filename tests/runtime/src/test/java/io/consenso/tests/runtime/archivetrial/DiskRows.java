// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Runs the commands of {@link Chronicle} on a table in RocksDB. */
final class DiskRows extends RocksStateMachine<String, String, String, String> {
    private static final Table<String, String> ROWS = Table.of("rows", Codec.UTF8, Codec.UTF8);

    private final Chronicle chronicle;
    private final Runnable beforeConversion;

    DiskRows(Chronicle chronicle, Runnable beforeConversion) {
        super(Chronicle.SCHEMA, ROWS);
        this.chronicle = chronicle;
        this.beforeConversion = beforeConversion;
    }

    private static Chronicle.Stored stored(TableReader view, BiConsumer<String, Optional<String>> write) {
        return new Chronicle.Stored(
                view.version(),
                view.scan(ROWS.all()).collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)),
                write);
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, String> context) {
        BiConsumer<String, Optional<String>> write = (key, value) ->
                value.ifPresentOrElse(text -> tables.put(ROWS, key, text), () -> tables.delete(ROWS, key));
        return chronicle.apply(command, stored(tables, write), context);
    }

    @Override
    protected String answer(String query, TableView view) {
        return chronicle.answer(stored(view, (_, _) -> {}));
    }

    @Override
    protected void historyBegan(long timeMillis, Tables tables) {
        chronicle.historyBegan(stored(tables, (_, _) -> {}));
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(step(2), step(3));
    }

    private MigrationStep step(int version) {
        return MigrationStep.convert(version, ROWS, ROWS, (_, value) -> {
            beforeConversion.run();
            return Chronicle.convert(value, version);
        });
    }
}
