// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.internal.Varints;
import io.consenso.runtime.proto.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the frequent form of an entry without Protocol Buffers objects: commands of active replication, in
 * blocks that open no session. The bytes are those of the generated code, which handles all other forms.
 */
final class PlainEntries {
    // The tags of EntryHeader.
    private static final byte TIME = 1 << 3;
    private static final byte SEED = (2 << 3) | 1;
    private static final byte BLOCK = (3 << 3) | 2;

    // The tags of Block.
    private static final byte SESSION = 1 << 3;
    private static final byte FLOOR = 2 << 3;
    private static final byte FIRST = 3 << 3;
    private static final byte BYTES = 4 << 3;
    private static final byte ATTEMPT = 7 << 3;

    private final Bytes payload;
    private int position;
    private int limit;
    private boolean isOtherForm;

    private PlainEntries(Bytes payload) {
        this.payload = payload;
        limit = payload.length();
    }

    /** Returns null if the entry has another form. */
    static @Nullable Bytes encode(Work work) {
        if (work.lease() != null) {
            return null;
        }
        List<CommandBlock> blocks = work.blocks();
        int header = size(work.timeMillis()) + (work.seed() == 0 ? 0 : 1 + Long.BYTES);
        int commands = 0;
        for (int i = 0; i < blocks.size(); i++) {
            CommandBlock block = blocks.get(i);
            if (block.open().isPresent() || !block.rejections().isEmpty()) {
                return null;
            }
            header += 2 + size(block);
            commands += block.commands().length();
        }
        byte[] entry =
                new byte[Varints.size(header) + header + commands + work.seal().length()];
        int at = put(entry, Varints.put(entry, 0, header), TIME, work.timeMillis());
        if (work.seed() != 0) {
            entry[at++] = SEED;
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
                entry[at++] = (byte) (work.seed() >>> shift);
            }
        }
        int commandsAt = entry.length - work.seal().length() - commands;
        for (int i = 0; i < blocks.size(); i++) {
            CommandBlock block = blocks.get(i);
            at = put(entry, at, block);
            block.commands().copyTo(entry, commandsAt);
            commandsAt += block.commands().length();
        }
        work.seal().copyTo(entry, commandsAt);
        return Bytes.wrap(entry);
    }

    /** The result is below 128, so it takes one byte. */
    private static int size(CommandBlock block) {
        return size(block.session())
                + size(block.floor())
                + size(block.first())
                + size(block.commands().length())
                + size(Integer.toUnsignedLong(block.attempt()));
    }

    private static int size(long field) {
        return field == 0 ? 0 : 1 + Varints.size(field);
    }

    private static int put(byte[] entry, int position, CommandBlock block) {
        entry[position] = BLOCK;
        entry[position + 1] = (byte) size(block);
        int at = put(entry, position + 2, SESSION, block.session());
        at = put(entry, at, FLOOR, block.floor());
        at = put(entry, at, FIRST, block.first());
        at = put(entry, at, BYTES, block.commands().length());
        return put(entry, at, ATTEMPT, Integer.toUnsignedLong(block.attempt()));
    }

    private static int put(byte[] entry, int position, byte tag, long field) {
        if (field == 0) {
            return position;
        }
        entry[position] = tag;
        return Varints.put(entry, position + 1, field);
    }

    /** Returns null if the entry has another form, or is invalid. */
    static EntryCodec.@Nullable Batch decode(Bytes payload) {
        return new PlainEntries(payload).read();
    }

    private EntryCodec.@Nullable Batch read() {
        int headerEnd = enter();
        long time = field(TIME);
        long seed = 0;
        if (limit - position > Long.BYTES && skip(SEED)) {
            seed = Long.reverseBytes(
                    payload.slice(position, position + Long.BYTES).toLong());
            position += Long.BYTES;
        }
        List<CommandBlock> blocks = new ArrayList<>(1);
        int commandsAt = headerEnd;
        while (!isOtherForm && skip(BLOCK)) {
            int blockEnd = enter();
            long session = field(SESSION);
            long floor = field(FLOOR);
            long first = field(FIRST);
            long bytes = field(BYTES);
            int attempt = (int) field(ATTEMPT);
            if (position != blockEnd || bytes > payload.length() - commandsAt) {
                return null;
            }
            blocks.add(CommandBlock.of(
                    session, floor, first, attempt, payload.slice(commandsAt, commandsAt + (int) bytes)));
            commandsAt += (int) bytes;
            limit = headerEnd;
        }
        return isOtherForm || position != headerEnd
                ? null
                : new EntryCodec.Batch(
                        time,
                        seed,
                        Style.ACTIVE,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        blocks,
                        payload.slice(commandsAt),
                        null,
                        List.of());
    }

    /** Reads the length of a message, and returns where it ends. */
    private int enter() {
        int start = position;
        long length = varint();
        isOtherForm |= length > limit - position || position - start != Varints.size(length);
        limit = isOtherForm ? position : position + (int) length;
        return limit;
    }

    private long field(byte tag) {
        return skip(tag) ? varint() : 0;
    }

    private boolean skip(byte tag) {
        boolean isNext = position < limit && payload.get(position) == tag;
        position += isNext ? 1 : 0;
        return isNext;
    }

    /** Reads at most 63 bits. */
    private long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1 && position < limit; shift += 7) {
            byte next = payload.get(position++);
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        isOtherForm = true;
        return 0;
    }
}
