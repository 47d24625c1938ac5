// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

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
    /** A step that reads the source, and writes the shadow of the target. */
    record Pass(String source, String target, boolean keepsKeys) {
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
                passes.add(new Pass(source.name(), step.target().name(), step.keepsKeys()));
            }
        }
        return new MigrationLayout(version, passes, drops);
    }

    Fields writeTo(Fields out) {
        out.number(version).number(passes.size());
        passes.forEach(pass -> out.text(pass.source()).text(pass.target()).number(pass.keepsKeys() ? 1 : 0));
        out.number(drops.size());
        drops.forEach(out::text);
        return out;
    }

    static MigrationLayout read(ByteBuffer in) {
        int version = Fields.readInt(in);
        List<Pass> passes = new ArrayList<>();
        for (int left = Fields.readInt(in); left > 0; left--) {
            passes.add(new Pass(Fields.readTableName(in), Fields.readTableName(in), Fields.readInt(in) == 1));
        }
        List<String> drops = new ArrayList<>();
        for (int left = Fields.readInt(in); left > 0; left--) {
            drops.add(Fields.readTableName(in));
        }
        return new MigrationLayout(version, passes, drops);
    }
}
