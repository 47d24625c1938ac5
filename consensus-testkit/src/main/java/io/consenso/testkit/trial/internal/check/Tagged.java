// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Adds the number of the client's operation to each command, and number, time, seed and reply to each update, so that
 * the trial recognizes them when they are applied. The state machine of the user does not see these additions.
 */
public final class Tagged {
    private static final int UPDATE_HEADER = 3 * Long.BYTES + Integer.BYTES;

    private Tagged() {}

    public static Bytes command(long operation, Bytes command) {
        return Bytes.concat(List.of(Bytes.ofLong(operation), command));
    }

    public static long operation(Bytes tagged) {
        return tagged.slice(0, Long.BYTES).toLong();
    }

    public static Bytes content(Bytes taggedCommand) {
        return taggedCommand.slice(Long.BYTES);
    }

    /** Returns the codec for the tagged form of these commands. */
    static <T> Codec<T> codec(Codec<T> commands) {
        return Codec.of(
                value -> command(0, commands.encode(value)).toArray(),
                bytes -> commands.decode(content(Bytes.wrap(bytes))));
    }

    static Command untagged(Command command) {
        return with(command, content(command.payload()));
    }

    static Command with(Command command, Bytes payload) {
        return new Command(
                command.index(), command.ordinal(), command.timeMillis(), command.seed(), command.session(), payload);
    }

    static Bytes update(Command request, Bytes update, Bytes reply) {
        ByteBuffer header = ByteBuffer.allocate(UPDATE_HEADER)
                .putLong(operation(request.payload()))
                .putLong(request.timeMillis())
                .putLong(request.seed())
                .putInt(reply.length());
        return Bytes.concat(List.of(Bytes.of(header.flip()), reply, update));
    }

    /** The parts of an update. */
    record Update(long operation, long timeMillis, long seed, Bytes reply, Bytes update) {
        static Update of(Bytes tagged) {
            ByteBuffer header = tagged.slice(0, UPDATE_HEADER).asByteBuffer();
            long operation = header.getLong();
            long timeMillis = header.getLong();
            long seed = header.getLong();
            int end = UPDATE_HEADER + header.getInt();
            return new Update(operation, timeMillis, seed, tagged.slice(UPDATE_HEADER, end), tagged.slice(end));
        }

        /** Returns a command with the time and seed of the update. An update has no index. */
        Command asCommand() {
            return new Command(0, 0, timeMillis, seed, update);
        }
    }
}
