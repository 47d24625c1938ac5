// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Records the numbers of the commands that it applies. A request is a marker, its number, length, cost and padding. */
final class NumberedCommands implements StateMachine {
    static final long MARKER = 0x6f7665726c6f6164L;
    static final int NUMBER_AT = 8;
    static final int LENGTH_AT = 12;
    static final int HEADER_BYTES = 16;
    private static final int COST_AT = HEADER_BYTES;

    final List<Integer> applied = new ArrayList<>();
    private final Consumer<Duration> work;

    /** The work gets the cost of each command and query. */
    NumberedCommands(Consumer<Duration> work) {
        this.work = work;
    }

    static Bytes command(int number, int bytes) {
        return command(number, bytes, 0);
    }

    static Bytes command(int number, int bytes, long costNanos) {
        return Bytes.wrap(ByteBuffer.allocate(bytes)
                .putLong(MARKER)
                .putInt(number)
                .putInt(bytes)
                .putLong(costNanos)
                .array());
    }

    @Override
    public Bytes apply(Command command) {
        spend(command.payload());
        applied.add(command.payload().asByteBuffer().slice().getInt(NUMBER_AT));
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        spend(query);
        return Bytes.EMPTY;
    }

    private void spend(Bytes request) {
        work.accept(Duration.ofNanos(request.asByteBuffer().slice().getLong(COST_AT)));
    }

    @Override
    public Snapshot snapshot() {
        ByteBuffer numbers = ByteBuffer.allocate(Integer.BYTES * applied.size());
        applied.forEach(numbers::putInt);
        return Bytes.wrap(numbers.array())::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        applied.clear();
        for (ByteBuffer numbers = ByteBuffer.wrap(in.readAllBytes()); numbers.hasRemaining(); ) {
            applied.add(numbers.getInt());
        }
    }
}
