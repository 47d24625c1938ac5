// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A command that a group has applied, or an entry that the group has logged by itself.
 *
 * @param timeMillis the log time that the state machine saw
 * @param payload the command, or the update in passive replication
 * @param decision present in semi-active replication
 * @param rejection present if the leader rejected the command before it logged it
 * @param kind present for an entry of the group itself, which the payload describes
 */
public record LoggedCommand(
        long index,
        long timeMillis,
        long session,
        long sequence,
        Bytes payload,
        boolean isUpdate,
        Optional<Bytes> decision,
        Optional<String> rejection,
        Optional<String> kind) {
    static LoggedCommand ofGroup(long index, long timeMillis, String kind, String description) {
        return new LoggedCommand(
                index,
                timeMillis,
                0,
                0,
                Bytes.ofUtf8(description),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.of(kind));
    }

    /** Decodes all commands of a block, including repetitions. */
    static List<LoggedCommand> allOf(long index, long timeMillis, Style style, CommandBlock block)
            throws MalformedFrameException {
        List<LoggedCommand> commands = new ArrayList<>();
        long sequence = block.first();
        for (LengthPrefixed reader = block.reader(); reader.hasNext(); sequence++) {
            Bytes payload = reader.next();
            Bytes companion = style == Style.ACTIVE ? Admission.REFUSAL : reader.next();
            boolean isRejected = block.isRejected(sequence);
            commands.add(new LoggedCommand(
                    index,
                    timeMillis,
                    block.session(),
                    sequence,
                    payload,
                    style == Style.PASSIVE,
                    style == Style.SEMI_ACTIVE && !isRejected ? Optional.of(companion) : Optional.empty(),
                    isRejected ? Optional.of(companion.toUtf8()) : Optional.empty(),
                    Optional.empty()));
        }
        return commands;
    }
}
