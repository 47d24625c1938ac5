// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.internal.wire.ClientFrame.Field;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.spi.MalformedFrameException;

/**
 * A frame of a remote client with commands. They are copied once, from the frame into the form in which they are logged.
 *
 * @param request the request, without the commands themselves
 * @param commands the commands as in a {@link CommandBlock}
 * @param count the number of commands
 * @param longestBytes the length of the longest command
 */
public record CommandsFrame(ClientRequest request, Bytes commands, int count, int longestBytes) {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int DELIMITED = 2;

    private static final int SESSION = (ClientCommands.SESSION_FIELD_NUMBER << 3) | VARINT;
    private static final int FLOOR = (ClientCommands.FLOOR_FIELD_NUMBER << 3) | VARINT;
    private static final int FIRST_SEQUENCE = (ClientCommands.FIRST_SEQUENCE_FIELD_NUMBER << 3) | VARINT;
    private static final int ATTEMPT = (ClientCommands.ATTEMPT_FIELD_NUMBER << 3) | VARINT;
    private static final int COMMAND = (ClientCommands.COMMANDS_FIELD_NUMBER << 3) | DELIMITED;
    private static final int NONCE_HIGH = (ClientCommands.NONCE_HIGH_FIELD_NUMBER << 3) | FIXED64;
    private static final int REPORTS_LOSSES = (ClientCommands.REPORTS_LOSSES_FIELD_NUMBER << 3) | VARINT;
    private static final int TOKEN = (ClientCommands.TOKEN_FIELD_NUMBER << 3) | FIXED64;
    private static final int TIMEOUT_MILLIS = (ClientCommands.TIMEOUT_MILLIS_FIELD_NUMBER << 3) | VARINT;
    private static final int RENEWS_LEASE = (ClientCommands.RENEWS_LEASE_FIELD_NUMBER << 3) | VARINT;
    private static final int SHEDS = (ClientCommands.SHEDS_FIELD_NUMBER << 3) | VARINT;

    /** Reads a frame of at most this length for which {@link ClientFrame#hasCommands} is true. */
    public static CommandsFrame parse(Bytes frame, long bytesMax) throws MalformedFrameException {
        ClientFrame.requireLength(frame, frame.length(), bytesMax);
        Field field = Field.find(frame, ClientRequest.COMMANDS_FIELD_NUMBER).orElseThrow();
        Bytes message = field.value();
        ClientCommands.Builder header = ClientCommands.newBuilder();
        CommandBlock.Writer commands = new CommandBlock.Writer(message.length());
        int count = 0;
        int longestBytes = 0;
        for (LengthPrefixed cursor = new LengthPrefixed(message, ClientFrame.UNREADABLE); cursor.hasNext(); ) {
            int tag = (int) cursor.varint();
            if (tag == COMMAND) {
                Bytes command = cursor.take(cursor.varint());
                commands.add(command);
                count++;
                longestBytes = Math.max(longestBytes, command.length());
            } else {
                read(tag, cursor, header);
            }
        }
        ClientRequest request = ClientFrame.without(field).setCommands(header).build();
        return new CommandsFrame(request, commands.finish(), count, longestBytes);
    }

    private static void read(int tag, LengthPrefixed cursor, ClientCommands.Builder header)
            throws MalformedFrameException {
        switch (tag) {
            case SESSION -> header.setSession(cursor.varint());
            case FLOOR -> header.setFloor(cursor.varint());
            case FIRST_SEQUENCE -> header.setFirstSequence(cursor.varint());
            case ATTEMPT -> header.setAttempt((int) cursor.varint());
            case NONCE_HIGH -> header.setNonceHigh(fixed64(cursor));
            case REPORTS_LOSSES -> header.setReportsLosses(cursor.varint() != 0);
            case TOKEN -> header.setToken(fixed64(cursor));
            case TIMEOUT_MILLIS -> header.setTimeoutMillis((int) cursor.varint());
            case RENEWS_LEASE -> header.setRenewsLease(cursor.varint() != 0);
            case SHEDS -> header.setSheds(cursor.varint() != 0);
            default -> ClientFrame.skipValue(cursor, tag);
        }
    }

    private static long fixed64(LengthPrefixed cursor) throws MalformedFrameException {
        return Long.reverseBytes(cursor.take(Long.BYTES).toLong());
    }
}
