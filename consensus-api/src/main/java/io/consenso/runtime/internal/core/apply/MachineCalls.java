// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ForeignText;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Makes the calls that change the state, and shows their outcomes to the parts. Apply lane only. */
public final class MachineCalls {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.MachineCalls");

    private final ReplicaContext context;
    private final ReplicationStyle replication;
    private final StateParts parts;
    private final ExceptionLog exceptions;

    MachineCalls(ReplicaContext context, ReplicationStyle replication, StateParts parts, ExceptionLog exceptions) {
        this.context = context;
        this.replication = replication;
        this.parts = parts;
        this.exceptions = exceptions;
    }

    /** Applies a command that has no caller, such as that of a timer. Passes an exception to {@code onThrown}. */
    public void applyWithoutCaller(Command command, Consumer<Exception> onThrown) {
        show(command, call(command, Bytes.EMPTY, onThrown, false));
    }

    /**
     * Applies a command. An exception of the state machine is an outcome like a reply. If it halted the replica, all
     * replicas would halt at this entry again after each restart.
     *
     * @param isAwaited whether a caller gets the reply from this replica
     */
    Reply apply(Command command, Bytes companion, boolean isAwaited) {
        Reply reply = call(command, companion, null, isAwaited);
        show(command, reply);
        return reply;
    }

    private void show(Command command, Reply reply) {
        for (StatePart part : parts.ofCommands) {
            part.onReply(command, reply);
        }
    }

    private Reply call(Command command, Bytes companion, @Nullable Consumer<Exception> onThrown, boolean isAwaited) {
        beforeCall();
        try {
            Bytes reply = Objects.requireNonNull(replication.apply(command, companion), "the reply is null");
            afterCall(true);
            return Reply.of(reply);
        } catch (Exception | PresumedDiskError thrown) {
            Exception e = asOutcome(thrown, command.index(), command.timeMillis(), isAwaited);
            afterCall(false);
            if (onThrown != null) {
                onThrown.accept(e);
            } else {
                exceptions.add(e, command.index());
            }
            return Reply.rejection(e);
        }
    }

    /** Calls a method of the state machine that has no reply, but may have effects. */
    void tell(String method, long index, Runnable call) {
        Exception failure = null;
        beforeCall();
        try {
            call.run();
            afterCall(true);

        } catch (Exception | PresumedDiskError thrown) {
            Exception e = asOutcome(thrown, index, Long.MIN_VALUE, false);
            afterCall(false);
            LOG.warn("{}: the state machine's {}() threw at entry {}", context.name(), method, index, e);
            failure = e;
        }
        for (StatePart part : parts.ofCommands) {
            part.onNotified(method, failure);
        }
    }

    /** Throws an error of the disk, unless a part can still show that the exception was the acknowledged outcome. */
    private Exception asOutcome(Throwable thrown, long index, long timeMillis, boolean isAwaited) {
        if (!(thrown instanceof PresumedDiskError error)) {
            return (Exception) thrown;
        } else if (isAwaited
                || Stream.of(parts.ofCommands).noneMatch(part -> part.verifiesLater(index, timeMillis, error))) {
            throw error;
        }
        return error.thrown();
    }

    private void beforeCall() {
        for (StatePart part : parts.ofCommands) {
            part.beforeCall();
        }
    }

    private void afterCall(boolean hasReturned) {
        for (StatePart part : parts.ofCommands) {
            part.afterCall(hasReturned);
        }
    }
}
