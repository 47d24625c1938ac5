// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.DecidingStateMachine;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Adds the leader's decision to each command in semi-active replication. This includes repeated commands, which will
 * not be applied. Apply lane only.
 */
final class Decisions {
    private final DecidingStateMachine machine;
    private final Consumer<Exception> onThrown;
    private final int batchBytesMax;
    private final int decisionBytesMax;

    Decisions(DecidingStateMachine machine, ReplicaOptions options, Consumer<Exception> onThrown) {
        this.machine = machine;
        this.onThrown = onThrown;
        batchBytesMax = options.batchBytesMax();
        decisionBytesMax = options.commandBytesMax();
    }

    /** Makes decisions for as many commands as fit into an entry with their decisions, at least one. */
    PreparedEntry decide(Work work) throws MalformedFrameException {
        List<CommandBlock> decided = new ArrayList<>();
        List<CommandBlock> left = new ArrayList<>();
        int bytes = 0;
        for (CommandBlock block : work.blocks()) {
            if (block.open().isPresent()) {
                decided.add(block);
            } else if (bytes >= batchBytesMax) {
                left.add(block);
            } else {
                bytes += decide(block, batchBytesMax - bytes, decided, left);
            }
        }
        return new PreparedEntry(work.timeMillis(), work.seed(), 0, decided, left);
    }

    /** Returns the number of bytes added. */
    private int decide(CommandBlock block, int room, List<CommandBlock> decided, List<CommandBlock> left)
            throws MalformedFrameException {
        List<Bytes> pieces = new ArrayList<>();
        List<Integer> rejections = new ArrayList<>();
        int bytes = 0;
        LengthPrefixed reader = block.reader();
        while (reader.hasNext() && bytes < room) {
            Bytes command = reader.next();
            Bytes decision;
            try {
                decision = decide(command);
            } catch (Exception e) {
                onThrown.accept(e);
                decision = Reply.describe(e);
                rejections.add(pieces.size() / 2);
            }
            pieces.add(command);
            pieces.add(decision);
            bytes += CommandBlock.Writer.encodedLength(command) + CommandBlock.Writer.encodedLength(decision);
        }
        decided.add(block.with(block.first(), CommandBlock.Writer.encode(pieces), rejections));
        if (reader.hasNext()) {
            left.add(block.with(block.first() + pieces.size() / 2, reader.rest()));
        }
        return bytes;
    }

    private Bytes decide(Bytes command) {
        Bytes decision = machine.decide(command);
        if (decision.length() > decisionBytesMax) {
            throw new IllegalStateException(
                    "the decision has " + decision.length() + " bytes, but the maximum is " + decisionBytesMax);
        }
        return decision;
    }
}
