// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import java.util.OptionalLong;
import java.util.Set;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/** What a state machine decides about its database. */
public interface Tuning {
    /** Returns the name of the state machine's class, for messages. */
    String owner();

    /** Returns the names of the tables that this build declares. */
    Set<String> tables();

    /** Returns the size of its own cache and memtables; empty if it shares those of its node. */
    OptionalLong ownMemoryBytes();

    /** Returns the version of the application from which on snapshots are directories. */
    int directoriesFrom();

    void tuneDatabase(DBOptions options);

    /** Changes the options of one of the {@link #tables}. */
    void tuneTable(String table, ColumnFamilyOptions options);
}
