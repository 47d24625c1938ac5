// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.Varints;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.spi.MalformedFrameException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive commands of one session, or a request to open a session. This is the form in which commands are sent and
 * logged.
 *
 * @param session the session of the commands; 0 in a request to open a session
 * @param floor the owner no longer waits for commands below this sequence number
 * @param first the sequence number of the first command
 * @param attempt how often the owner had sent all unanswered commands again when it sent this block
 * @param commands the commands, each with its length as a varint. In log entries for semi-active and passive
 *     replication, a second value follows each command: the decision or the reply
 * @param rejections the positions of the commands for which the leader's state machine threw an exception, counted from
 *     0 and ascending; the value after each describes the exception. In active replication, those of the commands that the
 *     leader could not decode, which are empty
 * @param open the request to open a session
 */
public record CommandBlock(
        long session,
        long floor,
        long first,
        int attempt,
        Bytes commands,
        List<Integer> rejections,
        Optional<OpenSession> open) {
    /** The most that a position among the rejections takes in the header of an entry. */
    private static final int REJECTION_BYTES = 4;

    public static CommandBlock open(OpenSession request) {
        return new CommandBlock(0, 0, 0, 0, Bytes.EMPTY, List.of(), Optional.of(request));
    }

    public static CommandBlock of(long session, long floor, long first, int attempt, Bytes commands) {
        return new CommandBlock(session, floor, first, attempt, commands, List.of(), Optional.empty());
    }

    /** Returns a block of the same session with other commands. */
    public CommandBlock with(long newFirst, Bytes newCommands) {
        return of(session, floor, newFirst, attempt, newCommands);
    }

    /** Returns a block of the same session with the leader's results. */
    public CommandBlock with(long newFirst, Bytes newCommands, List<Integer> newRejections) {
        return new CommandBlock(
                session, floor, newFirst, attempt, newCommands, List.copyOf(newRejections), Optional.empty());
    }

    /** Returns this block of active replication with empty, rejected commands at these ascending positions. */
    public CommandBlock refusing(List<Integer> positions) throws MalformedFrameException {
        CommandBlock marked = with(first, commands, positions);
        Writer writer = new Writer(commands.length());
        long sequence = first;
        for (LengthPrefixed reader = reader(); reader.hasNext(); sequence++) {
            Bytes command = reader.next();
            writer.add(marked.isRejected(sequence) ? Bytes.EMPTY : command);
        }
        return with(first, writer.finish(), marked.rejections);
    }

    /** Returns a block with the remaining commands, from this sequence number on. It keeps their rejections. */
    public CommandBlock rest(long newFloor, long newFirst, Bytes newCommands) {
        int skipped = (int) (newFirst - first);
        List<Integer> left = rejections.stream()
                .filter(position -> position >= skipped)
                .map(position -> position - skipped)
                .toList();
        return new CommandBlock(session, newFloor, newFirst, attempt, newCommands, left, Optional.empty());
    }

    /** Returns this block with at least this floor, and without the commands below it. Returns null if it ends there. */
    public @Nullable CommandBlock withFloor(long newFloor) throws MalformedFrameException {
        if (newFloor <= floor) {
            return this;
        }
        long newFirst = first;
        LengthPrefixed reader = reader();
        for (; newFirst < newFloor && reader.hasNext(); newFirst++) {
            reader.skip();
        }
        return reader.hasNext() || newFirst > newFloor ? rest(newFloor, newFirst, reader.rest()) : null;
    }

    /** Returns a block with this many commands, and one with the others. */
    public List<CommandBlock> splitAfter(int count) throws MalformedFrameException {
        LengthPrefixed reader = reader();
        for (int i = 0; i < count; i++) {
            reader.skip();
        }
        Bytes front = commands.slice(0, commands.length() - reader.rest().length());
        return List.of(
                with(
                        first,
                        front,
                        rejections.stream().filter(position -> position < count).toList()),
                rest(floor, first + count, reader.rest()));
    }

    public boolean isRejected(long sequence) {
        return !rejections.isEmpty() && Collections.binarySearch(rejections, (int) (sequence - first)) >= 0;
    }

    /** Returns the approximate size in bytes, for memory limits. */
    public int size() {
        return contentBytes() + 32;
    }

    /** Returns how many bytes the commands and the rejections take in an entry, at most. */
    public int contentBytes() {
        return commands.length() + REJECTION_BYTES * rejections.size();
    }

    /**
     * Returns the sequence number after the last command. Throws if the commands cannot be decoded. This check is
     * necessary before a block is logged, because no replica could apply an invalid entry.
     */
    public long end() throws MalformedFrameException {
        long end = first;
        for (LengthPrefixed reader = reader(); reader.hasNext(); end++) {
            reader.skip();
        }
        return end;
    }

    public LengthPrefixed reader() {
        return new LengthPrefixed(commands);
    }

    /** Encodes commands, each with its length. */
    public static final class Writer {
        private static final byte[] FINISHED = {};

        private byte[] buffer;
        private int length;

        public Writer(int bytes) {
            buffer = new byte[bytes];
        }

        public static Bytes encode(List<Bytes> pieces) {
            int bytes = 0;
            for (Bytes piece : pieces) {
                bytes += encodedLength(piece);
            }
            Writer writer = new Writer(bytes);
            pieces.forEach(writer::add);
            return writer.finish();
        }

        public static int encodedLength(Bytes command) {
            return Varints.size(command.length()) + command.length();
        }

        public void add(Bytes command) {
            length = Varints.put(buffer, length, command.length());
            command.copyTo(buffer, length);
            length += command.length();
        }

        public Bytes finish() {
            Bytes commands = Bytes.wrap(buffer, 0, length);
            buffer = FINISHED;
            return commands;
        }
    }
}
