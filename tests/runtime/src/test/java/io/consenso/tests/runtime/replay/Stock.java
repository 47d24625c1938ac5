// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;

/** A state on disk with commands such as "add a 5". Version 2 stores its numbers as text. */
class Stock extends RocksStateMachine<String, String, String, String> {
    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);
    static final Table<String, String> ITEMS = Table.of("items", String.class, Codec.LONG)
            .convertedIn(2, Codec.UTF8, (_, old) -> old.toString(), (_, text) -> Long.valueOf(text));

    private final Table<String, String> items;

    /** A build with a bug writes one too many for this key, but gives the right reply. */
    private final String wrongKey;

    Stock() {
        this("");
    }

    Stock(String wrongKey) {
        this(ITEMS, wrongKey);
    }

    Stock(Table<String, String> items, String wrongKey) {
        super(SCHEMA, items);
        this.items = items;
        this.wrongKey = wrongKey;
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, String> context) {
        String[] words = command.split(" ", -1);
        switch (words[0]) {
            case "clear" -> tables.deleteRange(items.all());
            case "later" -> context.schedule("refill", context.timeMillis() + 500, "add " + words[1] + " 100");
            case "lease" -> context.scheduleLease("lease", 700, "add " + words[1] + " 1000");
            default -> {
                long count = Long.parseLong(tables.get(items, words[1]).orElse("0")) + Long.parseLong(words[2]);
                tables.put(items, words[1], Long.toString(words[1].equals(wrongKey) ? count + 1 : count));
                context.emit(words[1] + "=" + count);
                if (count < 0) {
                    throw new ConsensusException.Rejected("too few");
                }
            }
        }
        return context.timeMillis() + "/" + context.random().nextInt();
    }

    @Override
    protected String answer(String key, TableView view) {
        return view.get(items, key).orElse("none");
    }
}
