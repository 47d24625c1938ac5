// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/** Declares tables with the default options. Only those of the database can be changed. */
record Untuned(Set<String> tables, Consumer<DBOptions> ofDatabase) implements Tuning {
    Untuned(Set<String> tables) {
        this(tables, _ -> {});
    }

    @Override
    public String owner() {
        return "test";
    }

    @Override
    public OptionalLong ownMemoryBytes() {
        return OptionalLong.empty();
    }

    @Override
    public int directoriesFrom() {
        return 1;
    }

    @Override
    public void tuneDatabase(DBOptions options) {
        ofDatabase.accept(options);
    }

    @Override
    public void tuneTable(String table, ColumnFamilyOptions options) {}
}
