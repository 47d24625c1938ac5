// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Records the numbers of the commands that it applies. A command is a marker, its number, its length and padding. */
final class NumberedCommands implements StateMachine {
    static final long MARKER = 0x6f7665726c6f6164L;
    static final int NUMBER_AT = 8;
    static final int LENGTH_AT = 12;
    static final int HEADER_BYTES = 16;

    final List<Integer> applied = new ArrayList<>();
    private final Runnable work;

    NumberedCommands(Runnable work) {
        this.work = work;
    }

    static Bytes command(int number, int bytes) {
        return Bytes.wrap(ByteBuffer.allocate(bytes)
                .putLong(MARKER)
                .putInt(number)
                .putInt(bytes)
                .array());
    }

    @Override
    public Bytes apply(Command command) {
        work.run();
        applied.add(command.payload().asByteBuffer().slice().getInt(NUMBER_AT));
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.EMPTY;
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
