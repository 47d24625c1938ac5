// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.internal.FieldReader;
import io.consenso.internal.FieldWriter;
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
    // The fields of EntryHeader.
    private static final int TIME = 1;
    private static final int SEED = 2;
    private static final int BLOCK = 3;

    // The fields of Block.
    private static final int SESSION = 1;
    private static final int FLOOR = 2;
    private static final int FIRST = 3;
    private static final int BYTES = 4;
    private static final int ATTEMPT = 7;

    private PlainEntries() {}

    /** Returns null if the entry has another form. */
    static @Nullable Bytes encode(Work work) {
        if (work.lease() != null) {
            return null;
        }
        List<CommandBlock> blocks = work.blocks();
        int header = FieldWriter.numberSize(work.timeMillis()) + FieldWriter.fixedSize(work.seed());
        int rest = work.seal().length();
        for (int i = 0; i < blocks.size(); i++) {
            CommandBlock block = blocks.get(i);
            if (block.open().isPresent() || !block.rejections().isEmpty()) {
                return null;
            }
            header += FieldWriter.nestedSize(size(block));
            rest += block.commands().length();
        }
        FieldWriter out = new FieldWriter(Varints.size(header) + header + rest);
        out.varint(header).number(TIME, work.timeMillis()).fixed(SEED, work.seed());
        for (int i = 0; i < blocks.size(); i++) {
            CommandBlock block = blocks.get(i);
            out.nested(BLOCK, size(block))
                    .number(SESSION, block.session())
                    .number(FLOOR, block.floor())
                    .number(FIRST, block.first())
                    .number(BYTES, block.commands().length())
                    .number(ATTEMPT, Integer.toUnsignedLong(block.attempt()));
        }
        for (int i = 0; i < blocks.size(); i++) {
            out.raw(blocks.get(i).commands());
        }
        return out.raw(work.seal()).toBytes();
    }

    /** The result is below 128, so it takes one byte. */
    private static int size(CommandBlock block) {
        return FieldWriter.numberSize(block.session())
                + FieldWriter.numberSize(block.floor())
                + FieldWriter.numberSize(block.first())
                + FieldWriter.numberSize(block.commands().length())
                + FieldWriter.numberSize(Integer.toUnsignedLong(block.attempt()));
    }

    /** Returns null if the entry has another form, or is invalid. */
    static EntryCodec.@Nullable Batch decode(Bytes payload) {
        FieldReader in = new FieldReader(payload);
        int commandsAt = in.headerEnd();
        long time = in.number(TIME);
        long seed = in.id(SEED);
        List<CommandBlock> blocks = new ArrayList<>(1);
        while (in.hasNext()) {
            in.enter(BLOCK);
            long session = in.number(SESSION);
            long floor = in.number(FLOOR);
            long first = in.number(FIRST);
            long bytes = in.number(BYTES);
            int attempt = (int) in.number(ATTEMPT);
            in.leave();
            if (bytes > payload.length() - commandsAt) {
                return null;
            }
            blocks.add(CommandBlock.of(
                    session, floor, first, attempt, payload.slice(commandsAt, commandsAt + (int) bytes)));
            commandsAt += (int) bytes;
        }
        return !in.isHeaderRead()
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
}
