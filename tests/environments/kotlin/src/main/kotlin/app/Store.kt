// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app

import io.consenso.Bytes
import io.consenso.Codec
import io.consenso.CommandContext
import io.consenso.Schema
import io.consenso.storage.rocksdb.state.RocksStateMachine
import io.consenso.storage.rocksdb.state.Table
import io.consenso.storage.rocksdb.state.TableView
import io.consenso.storage.rocksdb.state.Tables

/** Stores each command under itself as the key, and replies with the stored row. A query returns the row of a key. */
class Store(codec: Codec<Value>, private val rows: Table<Value, Value> = Table.of("rows", codec, codec)) :
    RocksStateMachine<Value, Value, Value, Bytes>(Schema.of(codec, codec).withQueries(codec), rows) {

    override fun apply(command: Value, tables: Tables, context: CommandContext<Value, Bytes>): Value {
        tables.put(rows, command, command)
        return tables.get(rows, command).orElseThrow()
    }

    override fun answer(query: Value, view: TableView): Value = view.get(rows, query).orElseThrow()
}
