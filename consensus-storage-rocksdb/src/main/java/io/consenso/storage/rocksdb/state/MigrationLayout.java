// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The steps of a migration without their functions. The first part carries it, so replicas need none of the steps that
 * their own build declares.
 *
 * @param passes the steps that read a table, in their order
 * @param drops the tables whose rows go away
 */
record MigrationLayout(int version, List<Pass> passes, List<String> drops) {
    // The kinds of a pass.
    private static final int FILLS = 0;
    private static final int CONVERTS = 1;
    private static final int INDEXES = 2;

    /** Added to the first two kinds if the layout of the keys follows. */
    private static final int WITH_KEYS = 4;

    /**
     * A step that reads the source, and writes the shadow of the target.
     *
     * @param definition empty unless the target is an index
     * @param keys the {@link Table#keyLayout} of the target
     */
    record Pass(String source, String target, boolean keepsKeys, String definition, String keys) {
        boolean fillsIndex() {
            return !definition.isEmpty();
        }

        String shadow() {
            return ColumnFamilies.shadowOf(target);
        }
    }

    static MigrationLayout of(int version, List<MigrationStep> steps) {
        List<Pass> passes = new ArrayList<>();
        List<String> drops = new ArrayList<>();
        for (MigrationStep step : steps) {
            Table<?, ?> source = step.source();
            if (source == null) {
                drops.add(step.target().name());
            } else {
                TableIndex<?, ?, ?> index = step.filledIndex();
                passes.add(new Pass(
                        source.name(),
                        step.target().name(),
                        step.keepsKeys(),
                        index == null ? "" : index.definition(),
                        step.target().keyLayout()));
            }
        }
        return new MigrationLayout(version, passes, drops);
    }

    Fields writeTo(Fields out) {
        out.number(version).number(passes.size());
        for (Pass pass : passes) {
            out.text(pass.source()).text(pass.target());
            if (pass.fillsIndex()) {
                out.number(INDEXES).text(pass.definition());
            } else if (pass.keys().isEmpty()) {
                out.number(pass.keepsKeys() ? CONVERTS : FILLS);
            } else {
                out.number(WITH_KEYS + (pass.keepsKeys() ? CONVERTS : FILLS)).text(pass.keys());
            }
        }
        out.number(drops.size());
        drops.forEach(out::text);
        return out;
    }

    static MigrationLayout read(ByteBuffer in) {
        int version = Fields.readInt(in);
        List<Pass> passes = new ArrayList<>();
        for (int left = Fields.readInt(in); left > 0; left--) {
            String source = readTableName(in);
            String target = readTableName(in);
            int kind = Fields.readInt(in);
            String definition = kind == INDEXES ? Fields.readText(in) : "";
            String keys = kind >= WITH_KEYS ? Fields.readText(in) : "";
            passes.add(new Pass(source, target, kind % WITH_KEYS == CONVERTS, definition, keys));
        }
        List<String> drops = new ArrayList<>();
        for (int left = Fields.readInt(in); left > 0; left--) {
            drops.add(readTableName(in));
        }
        return new MigrationLayout(version, passes, drops);
    }

    /** Reads the name of a table or of an index. */
    private static String readTableName(ByteBuffer in) {
        String name = Fields.readText(in);
        if (!ColumnFamilies.isTable(name) && !TableIndex.isFamily(name)) {
            throw new IllegalArgumentException("a record of a migration has an invalid name of a table");
        }
        return name;
    }
}
