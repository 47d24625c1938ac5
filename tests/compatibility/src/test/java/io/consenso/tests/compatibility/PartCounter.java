// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/** A state in the heap that counts the parts of its migration. It has written samples, so it must not change. */
final class PartCounter extends TypedStateMachine<String, String, String, String> implements MigratingState {
    static final String GROUP = "parts";

    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);

    private final long rowsLeft;
    private long parts;

    /** Each part reports this number of remaining rows, so the migration ends only if it is 0. */
    PartCounter(long rowsLeft) {
        super(SCHEMA);
        this.rowsLeft = rowsLeft;
    }

    @Override
    public Set<Integer> migrationVersions() {
        return Set.of(2);
    }

    @Override
    public Part planPart(int version, int rowsMax) {
        return new Part(Bytes.ofLong(parts + 1), 1, rowsLeft);
    }

    @Override
    public void applyPart(int version, Bytes changes) {
        parts = changes.toLong();
    }

    @Override
    protected String apply(String command, CommandContext<String, String> context) {
        return "";
    }

    @Override
    protected String answer(String query) {
        return Long.toString(parts);
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofLong(parts)::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        parts = Bytes.wrap(in.readAllBytes()).toLong();
    }
}
