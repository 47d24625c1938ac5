// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.MigratingState;
import io.consenso.SimpleStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/** Adds each amount, less the fee of its build, and replies with the sum. Each new version adds a bonus. */
final class Account extends SimpleStateMachine<Long, Long> implements MigratingState {
    private final long fee;
    private final Set<Integer> migrations;
    private long sum;

    Account(long fee, Set<Integer> migrations) {
        super(Codec.LONG, Codec.LONG);
        this.fee = fee;
        this.migrations = migrations;
    }

    @Override
    protected Long apply(Long amount) {
        sum += amount - fee;
        return sum;
    }

    @Override
    protected Long answer() {
        return sum;
    }

    @Override
    public Set<Integer> migrationVersions() {
        return migrations;
    }

    @Override
    public void migrationBegan(int to) {}

    @Override
    public Part planPart(int to, int rowsMax) {
        return new Part(Bytes.EMPTY, 0, 0);
    }

    @Override
    public void applyPart(int to, Bytes changes) {}

    @Override
    public void versionRaised(int raised) {
        sum += 1_000_000;
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofLong(sum)::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        sum = Bytes.readFrom(in).toLong();
    }
}
