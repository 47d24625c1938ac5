// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.machine;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * A state machine that records every applied command in order. {@link #agreesWith} tells whether two replicas applied
 * the same commands. {@link #commands()} shows commands that were applied twice or in the wrong order.
 *
 * <p>{@link #apply} returns the number of applied commands, this one included ({@link Bytes#toLong()}), and throws if
 * the index or the time of a command decreases. {@link #query} returns the same number for any question.
 */
public final class JournalMachine implements StateMachine {
    private final List<Command> commands = new ArrayList<>();
    // digests[n] covers the first n commands.
    private long[] digests = new long[16];
    // All commands in the format of a snapshot. Written bytes never change, so snapshots share the buffer.
    private ByteBuffer encoded = ByteBuffer.allocate(256);

    /** Creates a machine without commands. */
    public JournalMachine() {}

    @Override
    public Bytes apply(Command command) {
        if (!commands.isEmpty()) {
            requireAfter(commands.getLast(), command);
        }
        append(command);
        return Bytes.ofLong(commands.size());
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofLong(commands.size());
    }

    @Override
    public Snapshot snapshot() {
        Bytes captured = Bytes.wrap(encoded.array(), 0, encoded.position());
        Bytes count = Bytes.of(ByteBuffer.allocate(Integer.BYTES).putInt(0, size()));
        return out -> {
            count.writeTo(out);
            captured.writeTo(out);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        commands.clear();
        encoded = ByteBuffer.allocate(256);
        byte[] array = in.readAllBytes();
        try {
            ByteBuffer data = ByteBuffer.wrap(array);
            for (int left = data.getInt(); left > 0; left--) {
                append(read(data));
            }
        } catch (BufferUnderflowException _) {
            throw new EOFException("a snapshot of " + array.length + " bytes is cut short");
        }
    }

    /** Returns a view of all applied commands, in order. */
    public List<Command> commands() {
        return Collections.unmodifiableList(commands);
    }

    /** Returns how many commands were applied. */
    public int size() {
        return commands.size();
    }

    /** Returns a digest of the first {@code count} commands: index, time, seed and payload. */
    public long digest(int count) {
        return digests[Objects.checkIndex(count, size() + 1)];
    }

    /** Returns whether the commands of one machine are a prefix of the other's. */
    public boolean agreesWith(JournalMachine other) {
        int common = Math.min(size(), other.size());
        return digest(common) == other.digest(common);
    }

    private void append(Command command) {
        long digest = digest(size());
        digest = mix(digest, command.index());
        digest = mix(digest, command.ordinal());
        digest = mix(digest, command.timeMillis());
        digest = mix(digest, command.seed());
        digest = mix(digest, command.session());
        digest = mix(digest, command.payload().crc32c());
        commands.add(command);
        if (size() == digests.length) {
            digests = Arrays.copyOf(digests, digests.length * 2);
        }
        digests[size()] = digest;
        encode(command);
    }

    private static void requireAfter(Command last, Command next) {
        boolean isLater =
                next.index() > last.index() || (next.index() == last.index() && next.ordinal() > last.ordinal());
        if (!isLater || next.timeMillis() < last.timeMillis()) {
            throw new AssertionError(next + " applied after " + last);
        }
    }

    private static long mix(long digest, long value) {
        long mixed = (digest ^ value) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 32);
    }

    private void encode(Command command) {
        int bytes = 4 * Long.BYTES + 2 * Integer.BYTES + command.payload().length();
        if (encoded.remaining() < bytes) {
            encoded = ByteBuffer.allocate(2 * (encoded.position() + bytes)).put(encoded.flip());
        }
        encoded.putLong(command.index())
                .putInt(command.ordinal())
                .putLong(command.timeMillis())
                .putLong(command.seed())
                .putLong(command.session())
                .putInt(command.payload().length());
        command.payload().copyTo(encoded);
    }

    private static Command read(ByteBuffer data) {
        long index = data.getLong();
        int ordinal = data.getInt();
        long timeMillis = data.getLong();
        long seed = data.getLong();
        long session = data.getLong();
        int length = data.getInt();
        if (length < 0 || length > data.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] payload = new byte[length];
        data.get(payload);
        return new Command(index, ordinal, timeMillis, seed, session, Bytes.wrap(payload));
    }
}
