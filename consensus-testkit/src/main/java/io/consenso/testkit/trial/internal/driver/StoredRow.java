// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.driver;

import io.consenso.Bytes;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.testkit.trial.internal.check.Decoding;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** A row of a table, as the view of a {@code RocksStateMachine} writes it. */
record StoredRow(String table, Bytes key, Bytes value) {
    /** "CsRows", and the version 1. Snapshots have this format, so it does not change. */
    private static final Bytes MAGIC = Bytes.ofLong(0x4373_526F_7773_0001L);

    private static final int END = 0;
    private static final int TABLE = 1;

    /** Returns all rows in order. Other state machines have none. */
    static List<StoredRow> allOf(SoleReplica replica) {
        return replica.machine().feature(ViewableState.class).isEmpty()
                ? List.of()
                : replica.read(StateView.class, StoredRow::allOf);
    }

    private static List<StoredRow> allOf(StateView view) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            view.writeTo(out);
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(out.toByteArray()));
            return Bytes.wrap(in.readNBytes(MAGIC.length())).equals(MAGIC) ? read(in) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<StoredRow> read(DataInputStream in) throws IOException {
        List<StoredRow> rows = new ArrayList<>();
        String table = "";
        for (int kind = in.readUnsignedByte(); kind != END; kind = in.readUnsignedByte()) {
            if (kind == TABLE) {
                table = field(in).toUtf8();
            } else {
                rows.add(new StoredRow(table, field(in), field(in)));
            }
        }
        return rows;
    }

    private static Bytes field(DataInputStream in) throws IOException {
        return Bytes.wrap(in.readNBytes(in.readInt()));
    }

    @Override
    public String toString() {
        return "the row " + Decoding.raw(key) + " = " + Decoding.raw(value) + " in the table " + table;
    }
}
