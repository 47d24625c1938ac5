// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.Effects;
import io.consenso.coordination.service.proto.Changes;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.LoggedCommand;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Emits the commands of a machine to the change feed of its group, for {@link RemoteState}. It starts with a command of
 * the first remote client, so a group without one keeps no events. Events and replies depend only on the log.
 */
final class CommandFeed {
    /** Tells these events from those of an application that embeds the machine. */
    private static final Bytes PREFIX = Bytes.of((byte) 0xC0, (byte) 0x0D, (byte) 0xFE, (byte) 0xED);

    /** Leaves room for the prefix and the index. */
    private static final int PAYLOAD_BYTES_MAX = Effects.BYTES_MAX - 64;

    private @Nullable Effects effects;
    private boolean isStarted;
    private long index;
    private int emitted;

    void attach(Effects attached) {
        effects = attached;
    }

    /** Returns whether a command has started the feed. This is part of the replicated state. */
    boolean isStarted() {
        return isStarted;
    }

    void start() {
        isStarted = true;
    }

    /** Continues after a snapshot, which is always between two log entries. */
    void restore(boolean wasStarted) {
        isStarted = wasStarted;
        index = 0;
    }

    Changes.Feed state() {
        if (effects == null) {
            return Changes.Feed.UNAVAILABLE;
        }
        return isStarted ? Changes.Feed.STARTED : Changes.Feed.NOT_STARTED;
    }

    /**
     * Emits a command, and adds its position to the reply.
     *
     * @param isRepeatable whether a copy that applies the payload gets the same state
     */
    void emit(Command command, boolean isRepeatable, CoordinationReply.Builder reply) {
        if (!isStarted || effects == null) {
            return;
        }
        if (isRepeatable && command.payload().length() <= PAYLOAD_BYTES_MAX) {
            LoggedCommand event = LoggedCommand.newBuilder()
                    .setIndex(command.index())
                    .setPayload(CoordinationMachine.toByteString(command.payload()))
                    .build();
            effects.emit(Bytes.concat(List.of(PREFIX, Bytes.wrap(event.toByteArray()))));
        } else {
            emitGap();
        }
        emitted = command.index() == index ? emitted + 1 : 1;
        index = command.index();
        reply.setIndex(index).setEmitted(emitted);
    }

    /** Tells the copies that the state has changed in a way that they cannot repeat. */
    void emitGap() {
        if (isStarted && effects != null) {
            effects.emit(PREFIX);
        }
    }

    /** Returns whether a machine has emitted this event. */
    static boolean isOwn(Bytes event) {
        return event.length() >= PREFIX.length()
                && event.slice(0, PREFIX.length()).equals(PREFIX);
    }

    /** Returns the command in an event of a machine, or empty for a gap. */
    static Optional<LoggedCommand> commandOf(Bytes event) {
        try {
            return Optional.of(
                            LoggedCommand.parseFrom(event.slice(PREFIX.length()).asByteBuffer()))
                    .filter(command -> command.getIndex() != 0);
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
